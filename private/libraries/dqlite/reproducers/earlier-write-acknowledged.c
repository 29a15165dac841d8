// A follower reports to a new leader the completion of a write from the previous leader.
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 2);
  replicate(1, 3);

  // Server 3 starts to write b. Server 1 crashes before its own write completes.
  nodes[1].is_disk_stalled = nodes[3].is_disk_stalled = true;
  submit(1, "b");
  deliver(1, 3);
  start(1, NULL);

  // Server 3 hears from server 2, which appends x at the index of b. The write then completes.
  require(elect(2, 1, 0), "server 2 is elected");
  exchange(2, 3, HEARTBEAT_TIMEOUT);
  submit(2, "x");
  nodes[3].is_disk_stalled = false;
  flush(3);
  deliver(3, 2);

  // Server 2 fails, and no other server has x.
  require(elect(3, 1, 0), "server 3 is elected");
  submit(3, "y");
  replicate(3, 1);
  return verdict(3, 'y');
}
