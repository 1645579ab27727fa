/* log/wal/wal_entries.h -- the entries that lie in one file of a write-ahead log, whether recovery
 * would take them or not.
 *
 * Thread: any; touches no file. Tests: traces_test. */
#ifndef LOG_WAL_WAL_ENTRIES_H_
#define LOG_WAL_WAL_ENTRIES_H_

#include "log/base/base.h"

/* Call each with the data of every entry, borrowed from file. False: it is no file of a log. */
bool wal_entries(struct slice file, void (*each)(void *arg, struct slice entry), void *arg);

#endif /* LOG_WAL_WAL_ENTRIES_H_ */
