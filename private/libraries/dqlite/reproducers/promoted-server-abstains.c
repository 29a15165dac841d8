// A server that has not received its own promotion denies every vote. It also never times out, so
// it never forgets its leader.
#include "cluster.h"

int main(void) {
  start_cluster(3, 2);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 2);
  replicate(1, 3);

  // Servers 1 and 2 commit the promotion of server 3, and server 1 fails.
  assign(1, 3, RAFT_VOTER);
  replicate(1, 2);
  return report(!elect_either(2, 3), "two of three voters elect no leader in 1,000 timeouts");
}
