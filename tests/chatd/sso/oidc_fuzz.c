/* tests/chatd/sso/oidc_fuzz.c -- fuzzes the parsers of tokens and provider key sets. No input may
 * crash them or pass as a signed token, and claims are accepted only with our issuer and nonce. */
#include <stdlib.h>

#include "chatd/proto/json.h"
#include "chatd/sso/oidc_claims.h"
#include "chatd/sso/oidc_keys.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

/* The provider's public key. The fuzzer lacks the private key, so no input should verify. */
static const char KEYS[] =
    "{\"keys\":[{\"kty\":\"EC\",\"crv\":\"P-256\",\"kid\":\"1\","
    "\"x\":\"MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4\","
    "\"y\":\"4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM\"}]}";

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    json_t *document = json_loads(KEYS, 0, NULL);
    json_t *any = json_loadb((const char *)data, bytes, 0, NULL);
    struct oidc_keys *keys = oidc_keys_read(document), *others = oidc_keys_read(any);
    const struct oidc_expected expected = {.issuer = "i", .client = "c", .nonce = "n"};
    struct oidc_person person = {.admin = false};
    char reason[OIDC_WHY_BYTES];
    const char *why;
    bool unknown;
    CHECK(oidc_keys_verify(keys, (struct slice){data, bytes}, &unknown, &why) == NULL);
    if (oidc_claims_validate(any, &expected, &person, reason) == OIDC_OK) {
        CHECK(json_is_text(json_object_get(any, "iss"), expected.issuer));
        CHECK(json_is_text(json_object_get(any, "nonce"), expected.nonce));
        CHECK(person.subject[0] != '\0');
    }
    oidc_claims_profile(any, "admins", "guests", &person);
    oidc_keys_free(others);
    oidc_keys_free(keys);
    json_decref(any);
    json_decref(document);
    return 0;
}
