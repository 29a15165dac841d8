// A follower responds to a heartbeat with the index of an entry that the leader does not have.
#include "cluster.h"

int main(void) {
  start_cluster(3, 3);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 2);
  replicate(1, 3);
  submit(1, "b"); // No other server receives b.

  // Server 2 appends x while the response to its first heartbeat is in flight.
  require(elect(2, 3, 0), "server 2 is elected");
  deliver(2, 1); // RequestVote
  deliver(1, 2);
  deliver(2, 1); // AppendEntries
  submit(2, "x");
  deliver(1, 2);

  // Server 2 fails, and no other server has x.
  require(elect(1, 3, 0), "server 1 is elected again");
  submit(1, "y");
  replicate(1, 3);
  return verdict(1, 'y');
}
