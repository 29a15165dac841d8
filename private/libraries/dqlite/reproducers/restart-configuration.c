// A restarted server keeps an uncommitted configuration after a leader has replaced its entry.
#include "cluster.h"

int main(void) {
  start_cluster(4, 4);
  require(elect(1, 2, 3), "server 1 is elected");
  submit(1, "a");
  for (raft_id id = 2; id <= 4; id++)
    replicate(1, id);

  // Server 1 writes the configuration {1, 2, 3}, and crashes before any server receives it.
  require(remove_server(1, 4) == 0, "server 1 starts to remove server 4");
  start(1, NULL);

  // Server 2 replaces that entry with b, switches to {2, 3, 4}, and commits x with server 4.
  require(elect(2, 3, 4), "server 2 is elected");
  submit(2, "b");
  replicate(2, 1);
  replicate(2, 4);
  require(remove_server(2, 1) == 0, "server 2 starts to remove server 1");
  submit(2, "x");
  replicate(2, 4);
  require(strchr(acknowledged, 'x') != NULL, "x is acknowledged");

  // Servers 1 and 3 are a majority of {1, 2, 3}.
  raft_id leader = elect(1, 3, 0) ? 1 : 2;
  submit(leader, "y");
  replicate(leader, leader == 1 ? 3 : 4);
  return verdict(leader, 'y');
}
