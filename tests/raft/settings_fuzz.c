/* tests/raft/settings_fuzz.c -- any bytes as a settings file: it is read or refused with a reason,
 * and means the same with the line ends of Windows. */
#include <stdlib.h>

#include "log/base/codec.h"
#include "log/base/pack.h"
#include "raft/program/options.h"
#include "raft/program/settings.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static int take(void *arg, const struct setting *setting, char fault[SETTINGS_FAULT_BYTES])
{
    uint64_t *sum = arg;
    CHECK(setting->name[0] != '\0');
    CHECK(strchr(setting->value, '\r') == NULL);
    *sum = hash64_seed(slice_str(setting->section), *sum + setting->line);
    *sum = hash64_seed(slice_str(setting->name), *sum);
    *sum = hash64_seed(slice_str(setting->value), *sum);
    fault[0] = '\0';
    struct env_address addresses[3];
    unsigned count = 0;
    const char *why = NULL;
    bool good = option_addresses(setting->value, addresses, 3, &count, &why) == 0;
    CHECK(good ? count >= 1 && count <= 3 : why != NULL);
    for (unsigned i = 0; i < count; i++)
        CHECK(addresses[i].host[0] != '\0' && addresses[i].port != 0);
    return 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    char why[SETTINGS_WHY_BYTES] = "";
    uint64_t unix_sum = 1, windows_sum = 1;
    struct buf windows = {0};
    int rv = settings_parse("it", (struct slice){data, bytes}, take, &unix_sum, why);
    CHECK((rv == 0) == (why[0] == '\0'));
    if (memchr(data, '\0', bytes) != NULL || memchr(data, '\r', bytes) != NULL || bytes == 0)
        return 0;
    for (size_t i = 0; i < bytes; i++) {
        if (data[i] == '\n') buf_u8(&windows, '\r');
        buf_u8(&windows, data[i]);
    }
    CHECK(settings_parse("it", buf_bytes(&windows), take, &windows_sum, why) == rv);
    CHECK(unix_sum == windows_sum);
    buf_free(&windows);
    return 0;
}
