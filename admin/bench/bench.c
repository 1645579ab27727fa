/* admin/bench/bench.c -- see bench.h. */
#include "admin/bench/bench.h"

#include <stdlib.h>

const struct command_option BENCH_DEV_CLUSTER[] = {
    {"dir", "DIR", "Use the `parley dev` cluster in DIR", OPTION_DIR(cli, dir)},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};

int bench_main(struct cli *cli, struct benchmark benchmark)
{
    struct bench *bench = mem_zero(benchmark.bytes);
    *bench = (struct bench){.cli = cli,
                            .options = *(const struct bench_options *)cli->options,
                            .crowd = {.told = benchmark.told, .lost = benchmark.lost}};
    struct front_options *front = &bench->options.front;
    /* If the benchmark has no front-end options, use the defaults. */
    if (front->secret == NULL) command_options_init(FRONT_OPTIONS, front);
    bench->crowd.keep_alive = true;
    int rv = benchmark.told == NULL ? 0 : crowd_open(&bench->crowd, cli, front);
    if (rv == 0) rv = cli_connect_to_change(cli);
    if (rv == 0) {
        bench->env = cli->link->env;
        bench->client = cli->link->client;
        if (benchmark.told != NULL) crowd_begin(&bench->crowd, cli->link, bench->options.size);
        rv = benchmark.run(bench);
        if (benchmark.told != NULL) crowd_disconnect(&bench->crowd);
        /* End the run first, so that the callbacks of canceled requests do not send new
         * requests. */
        bench->until_us = 0;
        cli_disconnect(cli);
    }
    crowd_close(&bench->crowd);
    free(bench);
    return rv;
}

void *bench_alloc(struct bench *bench, size_t bytes)
{
    return task_alloc(bench->cli->link->task, bytes);
}

void bench_start(struct bench *bench)
{
    cpu_begin(bench->cli->dir, &bench->cpu);
    bench->begin_us = bench_now_us(bench);
    bench->until_us = bench->begin_us + bench->options.seconds * 1000000;
    bench->done = false;
}

bool bench_wait(struct bench *bench, uint64_t ms)
{
    bool done = cli_run(bench->cli->link, &bench->done, ms);
    bench->done = false;
    return done;
}

double bench_stop(struct bench *bench)
{
    double took_s = (double)(bench_now_us(bench) - bench->begin_us) / 1e6;
    cpu_end(&bench->cpu);
    return took_s;
}
