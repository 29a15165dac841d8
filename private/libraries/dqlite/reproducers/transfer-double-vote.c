// A server with a pending leadership transfer votes for two candidates in one term.
#include "cluster.h"

int main(void) {
  static struct raft_transfer transfer;
  start_cluster(3, 3);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 2);
  replicate(1, 3);

  // Server 1 stops hearing from its followers. It starts a transfer, and then steps down.
  tick(1, ELECTION_TIMEOUT);
  tick(1, ELECTION_TIMEOUT / 2);
  lose_messages();
  require(raft_transfer(&nodes[1].raft, &transfer, 2, NULL) == 0, "the transfer starts");
  tick(1, ELECTION_TIMEOUT / 2);
  require(!is_leader(1), "server 1 steps down");

  // Server 3 times out and server 2 receives TimeoutNow. Both ask server 1 for its vote.
  tick(3, ELECTION_TIMEOUT);
  deliver(1, 2);
  deliver(3, 1);
  deliver(2, 1);
  deliver(1, 3);
  deliver(1, 2);
  require(is_leader(3), "server 3 is elected");

  submit(3, "b");
  replicate(3, 1);
  if (is_leader(2)) {
    printf("servers 2 and 3 lead terms %llu and %llu\n", nodes[2].term, nodes[3].term);
    // Server 1 takes x for b, which has the same index and term.
    submit(2, "x");
    replicate(2, 1);
  }
  submit(3, "y");
  replicate(3, 1);
  return verdict(3, 'y');
}
