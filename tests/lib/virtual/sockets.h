/* tests/lib/virtual/sockets.h -- tracks which program owns each TCP connection. */
#ifndef TESTS_LIB_VIRTUAL_SOCKETS_H_
#define TESTS_LIB_VIRTUAL_SOCKETS_H_

#include "tests/lib/virtual/threads.h"

/* Wait, in real time, until the kernel has delivered all data that its receivers have room for. */
void sockets_settle(void);
/* Apply a change of the process's killed or held fields to its open connections. */
void sockets_update(const struct process *process);

#endif /* TESTS_LIB_VIRTUAL_SOCKETS_H_ */
