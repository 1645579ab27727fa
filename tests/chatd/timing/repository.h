/* tests/chatd/timing/repository.h -- makes the test's process a machine with a repository. */
#ifndef TESTS_CHATD_TIMING_REPOSITORY_H_
#define TESTS_CHATD_TIMING_REPOSITORY_H_

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/timing/scene.h"

/* The repository is the folder `backups` in the cluster's folder. */
static inline void init_repository(void)
{
    char *path = dir_path(&cluster.dir, "parley.ini");
    FILE *file = fopen(path, "w");
    cr_assert_not_null(file);
    fprintf(file, "[parley]\nnodes = 127.0.0.1:%u\n", cluster.port + 1U);
    cr_assert_eq(fclose(file), 0);
    cr_assert_eq(setenv("PARLEY_CONFIG", path, 1), 0);
    free(path);
    cr_assert_eq(cluster_parley(&cluster, NULL, "backup init %s/backups", cluster.dir.path), 0);
}

#endif /* TESTS_CHATD_TIMING_REPOSITORY_H_ */
