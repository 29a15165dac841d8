// A leader that is no longer a voter counts itself when it checks for a quorum.
#include "cluster.h"

int main(void) {
  start_cluster(2, 2);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 2);

  // Server 1 is cut off from server 2, which is now the only voter.
  assign(1, 1, RAFT_SPARE);
  for (int round = 0; round < 100; round++)
    tick(1, ELECTION_TIMEOUT);
  return report(is_leader(1), "server 1 still leads after 100 timeouts without any response");
}
