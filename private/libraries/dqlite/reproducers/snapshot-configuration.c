// A snapshot carries a configuration that is never committed to another server.
#include "cluster.h"

int main(void) {
  start_cluster(4, 4);
  compact_early(1);
  require(elect(1, 2, 3), "server 1 is elected");
  replicate(1, 2);
  replicate(1, 3);
  lose_messages();

  // Server 1 commits a and takes a snapshot while it is writing the configuration {1, 2, 3}.
  submit(1, "a");
  nodes[1].is_disk_stalled = true;
  require(remove_server(1, 4) == 0, "server 1 starts to remove server 4");
  deliver(1, 2);
  deliver(2, 1);
  nodes[1].is_disk_stalled = false;
  flush(1);

  // Server 3 installs the snapshot. Server 1 crashes before any server receives the configuration.
  lose_messages();
  for (int round = 0; round < 3 && nodes[3].snapshot == NULL; round++)
    exchange(1, 3, HEARTBEAT_TIMEOUT);
  require(nodes[3].snapshot != NULL, "server 3 installs the snapshot");
  start(1, NULL);

  // Server 2 commits b, switches to {2, 3, 4}, and commits x with server 4.
  require(elect(2, 3, 4), "server 2 is elected");
  submit(2, "b");
  replicate(2, 3);
  replicate(2, 4);
  require(remove_server(2, 1) == 0, "server 2 starts to remove server 1");
  submit(2, "x");
  replicate(2, 4);
  require(strchr(acknowledged, 'x') != NULL, "x is acknowledged");

  // Servers 3 and 1 are a majority of {1, 2, 3}.
  raft_id leader = elect(3, 1, 0) ? 3 : 2;
  submit(leader, "y");
  replicate(leader, leader == 3 ? 1 : 4);
  return verdict(leader, 'y');
}
