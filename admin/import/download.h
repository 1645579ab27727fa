/* admin/import/download.h -- downloads what the staging table `downloads` lists into a folder, and
 * adds it to the archive's files.
 *
 * A file gets its name only when it is complete. The next run finds it like any file of --files,
 * and so resumes. Requests follow the rules of link previews (chatd/net/egress.h).
 *
 * Thread: the functions block, running the event loop of import->link.
 * Errors: they return 0, or an exit code after printing an error. */
#ifndef ADMIN_IMPORT_DOWNLOAD_H_
#define ADMIN_IMPORT_DOWNLOAD_H_

#include "admin/import/import.h"

#define SLACK_TOKEN_VARIABLE "PARLEY_SLACK_TOKEN"

#define EMOJI_LIST_PATH ".emoji.json"

/* Read the token from the file `path` or, if that is empty, from SLACK_TOKEN_VARIABLE. Having no
 * token is not an error. */
MUST_CHECK int download_read_token(struct import *import, const char *path);

/* Call Slack's emoji.list, and store the response as EMOJI_LIST_PATH. If the request fails, this
 * still succeeds, and archive_why_missing has the reason. */
MUST_CHECK int download_emoji_list(struct import *import);

/* Download what the archive lacks. It fails if an attachment that Slack may still have is missing,
 * because its message cannot get it later. Other failures are left for the report. A dry run only
 * prints how much there is to download. */
MUST_CHECK int download_missing(struct import *import);

#endif /* ADMIN_IMPORT_DOWNLOAD_H_ */
