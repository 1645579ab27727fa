/* tests/lib/virtual/sockets.h -- tracks which program owns each TCP connection. */
#ifndef TESTS_LIB_VIRTUAL_SOCKETS_H_
#define TESTS_LIB_VIRTUAL_SOCKETS_H_

#include "tests/lib/virtual/threads.h"

/* Wait, in real time, until the kernel has delivered all sent data, except to sockets whose receive
 * buffer is full. */
void sockets_settle(void);
/* Update the process's open connections after a change to its `killed`, `held_first` or `held_last`
 * field. */
void sockets_update(const struct process *process);

#endif /* TESTS_LIB_VIRTUAL_SOCKETS_H_ */
