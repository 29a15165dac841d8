// The rejection of a delayed request whose prev_log_index is 0 acknowledges the follower's log.
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  nodes[3].length = 0; // Server 3 is new, and has an empty log.
  start(3, NULL);

  // The link from server 1 to server 3 stalls while it holds a request with the whole log.
  require(elect(1, 2, 0), "server 1 is elected");
  replicate(1, 2);
  exchange(1, 3, 0);
  tick(1, HEARTBEAT_TIMEOUT);
  struct packet delayed = network[in_flight - 1];
  require(delayed.message.append_entries.prev_log_index == 0, "the request starts at entry 1");

  require(elect(2, 1, 0), "server 2 is elected");
  submit(2, "a");
  replicate(2, 1);
  replicate(2, 3);
  require(elect(3, 2, 0), "server 3 is elected");
  submit(3, "b"); // No other server receives b.

  // Server 1 appends x at the index of b. Server 3 has campaigned in the same term.
  require(elect(1, 2, 0), "server 1 is elected again");
  while (nodes[3].term < nodes[1].term)
    tick(3, ELECTION_TIMEOUT);
  submit(1, "x");
  lose_messages();
  network[in_flight++] = delayed;
  deliver(1, 3);
  deliver(3, 1);

  // Server 1 fails, and no other server has x.
  require(elect(3, 2, 0), "server 3 is elected again");
  submit(3, "y");
  replicate(3, 2);
  return verdict(3, 'y');
}
