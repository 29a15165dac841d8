// A leader commits an entry from an earlier term by counting its replicas (Figure 8 of the paper).
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  require(elect(1, 3, 0), "server 1 is elected");
  submit(1, "x"); // No other server receives x.
  require(elect(2, 3, 0), "server 2 is elected");
  submit(2, "b"); // No other server receives b, which has the same index and a later term.

  // Server 1 copies x to server 3, and fails before its next heartbeat.
  require(elect(1, 3, 0), "server 1 is elected again");
  for (int round = 0; round < 3 && nodes[1].applied[0] == '\0'; round++)
    exchange(1, 3, HEARTBEAT_TIMEOUT);

  // Server 3 denies its vote if it has also received an entry from the latest term of server 1.
  if (!elect(2, 3, 0))
    return 0;
  submit(2, "y");
  replicate(2, 3);
  require(strchr(nodes[2].applied, 'y') != NULL, "server 2 applies y");
  printf("applied by leader 1: %s; by leader 2: %s\n", nodes[1].applied, nodes[2].applied);
  return report(strchr(nodes[1].applied, 'x') && !strchr(nodes[2].applied, 'x'),
                "the committed and applied command x is lost");
}
