// A denied pre-vote repeats the term of the request, so its recipient never learns a later term.
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a"); // No other server receives a.
  for (raft_id id = 1; id <= 3; id++)
    raft_set_pre_vote(&nodes[id].raft, true);
  time_out(1);

  // Server 3 grants a pre-vote to server 2 and fails. Server 2 holds two elections, and restarts.
  tick(2, ELECTION_TIMEOUT);
  deliver(2, 3);
  deliver(3, 2);
  tick(2, ELECTION_TIMEOUT);
  start(2, NULL);
  raft_set_pre_vote(&nodes[2].raft, true);
  require(nodes[2].term == nodes[1].term + 2, "server 2 is two terms ahead");

  return report(!elect_either(1, 2), "two of three voters elect no leader in 1,000 timeouts");
}
