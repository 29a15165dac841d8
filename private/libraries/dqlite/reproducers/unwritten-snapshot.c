// A follower acknowledges a snapshot because it has the entries in memory.
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  compact_early(1);
  require(elect(1, 3, 0), "server 1 is elected");
  lose_messages();

  // Server 2 starts to write a, which server 1 then commits and compacts.
  nodes[2].is_disk_stalled = true;
  submit(1, "a");
  exchange(1, 2, HEARTBEAT_TIMEOUT);
  replicate(1, 3);
  require(nodes[1].snapshot != NULL, "server 1 takes a snapshot");

  replicate(1, 2);
  raft_index match_index = nodes[1].raft.leader_state.progress[1].match_index;
  printf("server 2 has acknowledged index %llu and stored %zu\n", match_index, nodes[2].length);
  return report(match_index > nodes[2].length, "an acknowledged entry is not on disk");
}
