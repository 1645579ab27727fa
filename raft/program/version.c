/* raft/program/version.c -- defaults for programs that do not link the generated version.
 *
 * Define nothing else here: the linker must be able to leave this file out. */
#include "raft/program/version.h"

const char parley_version[] = "unknown";
const char parley_commit[] = "unknown";
