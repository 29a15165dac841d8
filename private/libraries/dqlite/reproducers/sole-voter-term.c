// A sole voter leads the same term again after a crash, and reuses an index.
#include "cluster.h"

int main(void) {
  start_cluster(2, 1);

  // The stand-by stores a, but the leader crashes before its own write completes.
  nodes[1].is_disk_stalled = true;
  submit(1, "a");
  replicate(1, 2);
  lose_messages();
  start(1, NULL);

  // The stand-by takes x for a, which has the same index and term.
  submit(1, "x");
  replicate(1, 2);
  require(strchr(acknowledged, 'x') != NULL, "x is acknowledged");

  assign(1, 2, RAFT_VOTER);
  replicate(1, 2);
  require(elect(2, 1, 0), "server 2 is elected");
  submit(2, "y");
  replicate(2, 1);
  return verdict(2, 'y');
}
