/* admin/cli/terminal.h -- prints what users wrote to stdout, escaped as log/base/escape.h
 * describes.
 *
 * None of these functions ends the line. Borrows: all arguments until return. */
#ifndef ADMIN_CLI_TERMINAL_H_
#define ADMIN_CLI_TERMINAL_H_

#include <jansson.h>

#include "log/base/base.h"

void terminal_text(struct slice text);      /* Any bytes. */
void terminal_json_text(struct slice json); /* Valid JSON, in any layout. */
void terminal_json(const json_t *value);    /* An object or an array. */

#endif /* ADMIN_CLI_TERMINAL_H_ */
