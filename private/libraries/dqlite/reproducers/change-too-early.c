// A new leader changes the configuration before it has committed an entry from its own term.
#include "cluster.h"

int main(void) {
  start_cluster(4, 4);
  require(elect(1, 2, 3), "server 1 is elected");
  submit(1, "a");
  for (raft_id id = 2; id <= 4; id++)
    replicate(1, id);

  // Server 1 is cut off, and now uses {1, 2, 3}.
  require(remove_server(1, 4) == 0, "server 1 starts to remove server 4");

  // Server 2 switches to {2, 3, 4}, and commits x with server 4.
  require(elect(2, 3, 4), "server 2 is elected");
  if (remove_server(2, 1) == RAFT_CANTCHANGE) {
    submit(2, "b");
    replicate(2, 3);
    replicate(2, 4);
    require(remove_server(2, 1) == 0, "server 2 accepts the change after a commit");
  }
  submit(2, "x");
  replicate(2, 4);
  require(strchr(acknowledged, 'x') != NULL, "x is acknowledged");

  // Servers 1 and 3 are a majority of {1, 2, 3}.
  raft_id leader = elect(1, 3, 0) ? 1 : 2;
  require(leader == 1 || elect(2, 3, 4), "server 1 or 2 is elected");
  submit(leader, "y");
  replicate(leader, 3);
  return verdict(leader, 'y');
}
