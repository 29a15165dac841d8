// A sole voter accepts its own removal, which leaves no quorum for any later entry.
#include "cluster.h"

int main(void) {
  start_cluster(2, 1);
  require(is_leader(1), "server 1 leads");
  submit(1, "a");
  replicate(1, 2);
  require(strchr(acknowledged, 'a') != NULL, "the first command commits");

  remove_server(1, 1);
  submit(1, "b");
  for (int round = 0; round < 20; round++)
    replicate(1, 2);
  bool is_stuck = strchr(acknowledged, 'b') == NULL && !elect_either(1, 2);
  return report(is_stuck, "the cluster neither commits nor elects a leader");
}
