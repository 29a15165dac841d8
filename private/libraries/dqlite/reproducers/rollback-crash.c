// A follower crashes when it must restore a configuration whose entry it has compacted.
#include <signal.h>
#include <unistd.h>

#include "cluster.h"

static void on_crash(int signal) {
  const char message[] = "REPRODUCED: server 1 crashes\n";
  write(STDOUT_FILENO, message, sizeof message - 1);
  _exit(1);
}

int main(void) {
  start_cluster(3, 3);
  compact_early(1);
  require(elect(1, 2, 0), "server 1 is elected");
  submit(1, "a");
  replicate(1, 2);
  require(nodes[1].snapshot != NULL, "server 1 takes a snapshot");
  require(remove_server(1, 3) == 0, "server 1 starts to remove server 3");

  // Server 2 has not received that configuration, and replaces it with b.
  require(elect(2, 3, 0), "server 2 is elected");
  submit(2, "b");
  signal(SIGSEGV, on_crash);
  signal(SIGABRT, on_crash); // A build with assertions
  replicate(2, 1);
  return verdict(2, 'b');
}
