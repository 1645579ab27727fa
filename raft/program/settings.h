/* raft/program/settings.h -- a settings file as people and their editors save it, one setting at a
 * time.
 *
 * Format: lines `name = value` under a line `[section]`. Blank lines, and what follows a # or ; at
 * the start of a line or behind a space, mean nothing; a value may stand in quotes. A value goes on
 * in the next line when that is indented and no setting itself, or when its own line ends with \.
 * The whole file may be indented. It must be UTF-8. Line ends of any system, tabs and a byte order
 * mark are accepted; lines may be of any length.
 * Thread: any; blocks on the file. Errors: one line that names file, line and what is wrong. */
#ifndef RAFT_PROGRAM_SETTINGS_H_
#define RAFT_PROGRAM_SETTINGS_H_

#include "log/base/base.h"
#include "log/base/codec.h"

enum {
    SETTINGS_BYTES_MAX = 1024 * 1024, /* Nobody types as much: a larger file is another one. */
    SETTINGS_WHY_BYTES = 512,
    SETTINGS_FAULT_BYTES = 256,
};

/* Borrowed until the callback returns. */
struct setting {
    unsigned line;       /* Where it begins, from 1. */
    const char *section; /* "": no line [section] came yet. */
    const char *name;
    const char *value; /* Without comment and quotes; its lines, when there are several, with '\n'
                          between. */
};

/* 0 goes on; -1 ends the reading, fault says what is wrong with this setting. */
typedef int (*setting_cb)(void *arg, const struct setting *setting,
                          char fault[SETTINGS_FAULT_BYTES]);

/* Call take for each setting of the file at path. -1: why is the line for the user. */
MUST_CHECK int settings_read(const char *path, setting_cb take, void *arg,
                             char why[SETTINGS_WHY_BYTES]);
/* Likewise of text, which came from path. */
MUST_CHECK int settings_parse(const char *path, struct slice text, setting_cb take, void *arg,
                              char why[SETTINGS_WHY_BYTES]);

/* For files of another form: put the file at path into text, which is empty, with each line
 * ended by \n alone, and an end mark. UTF-16 is refused. The caller frees text. -1 as above. */
MUST_CHECK int settings_text(const char *path, struct buf *text, char why[SETTINGS_WHY_BYTES]);

#endif /* RAFT_PROGRAM_SETTINGS_H_ */
