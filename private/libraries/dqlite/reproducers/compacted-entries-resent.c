// A follower shuts down when a request starts at the first entry, which it has compacted.
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  compact_early(2);
  require(elect(1, 3, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 3);
  lose_messages();

  // Server 2 stores, applies and compacts a, but its response is lost.
  tick(1, HEARTBEAT_TIMEOUT);
  deliver(1, 2);
  lose_messages();
  require(nodes[2].snapshot != NULL, "server 2 takes a snapshot");

  // Server 2 rejects the retry, whose previous entry it has compacted. Server 1 then sends its
  // whole log.
  submit(1, "b");
  replicate(1, 2);
  if (raft_state(&nodes[2].raft) == RAFT_UNAVAILABLE)
    return report(true, "server 2 shuts down");
  require(strcmp(nodes[2].applied, "ab") == 0, "server 2 catches up");
  return 0;
}
