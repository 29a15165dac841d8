// A follower that times out while it is writing a configuration never uses that configuration.
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 2);

  // Server 2 is a candidate when its write of the configuration {1, 2} completes.
  nodes[2].is_disk_stalled = true;
  require(remove_server(1, 3) == 0, "server 1 starts to remove server 3");
  deliver(1, 2);
  time_out(2);
  nodes[2].is_disk_stalled = false;
  flush(2);

  // Server 1 commits that configuration. It is then cut off, switches to {1}, and commits x.
  require(elect(1, 2, 0), "server 1 is elected again");
  submit(1, "b");
  replicate(1, 2);
  require(remove_server(1, 2) == 0, "server 1 starts to remove server 2");
  submit(1, "x");
  require(strchr(acknowledged, 'x') != NULL, "x is acknowledged");

  // Servers 2 and 3 are a majority of {1, 2, 3}.
  raft_id leader = elect(2, 3, 0) ? 2 : 1;
  submit(leader, "y");
  replicate(leader, 3);
  return verdict(leader, 'y');
}
