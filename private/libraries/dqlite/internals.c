// Wraps the private functions that the adapter needs. The static library exports them.
#include <limits.h>

#include "server.h"

struct raft_entry *logGet(struct raft_log *log, raft_index index);
int configurationDecode(const struct raft_buffer *buffer, struct raft_configuration *result);
int configurationCopy(const struct raft_configuration *source, struct raft_configuration *result);
int replicationApply(struct raft *r);

// The library checks its snapshot threshold only after it has applied an entry. This function
// therefore applies the last entry again, as a barrier, which has no effect.
int take_snapshot(struct raft *r) {
  if (r->last_applied <= 1 || r->last_applied == r->log.snapshot.last_index)
    return RAFT_NOTFOUND;
  struct raft_entry *entry = logGet(&r->log, r->last_applied--);
  unsigned short type = entry->type;
  entry->type = RAFT_BARRIER;
  raft_set_snapshot_threshold(r, 1);
  int error = replicationApply(r);
  raft_set_snapshot_threshold(r, UINT_MAX);
  entry->type = type;
  return error;
}

const struct raft_entry *entry_at(struct raft *r, raft_index index) {
  return logGet(&r->log, index);
}

struct raft_configuration decode_configuration(const struct raft_buffer *buffer) {
  struct raft_configuration configuration = {0};
  if (configurationDecode(buffer, &configuration) != 0)
    fail("a configuration entry is malformed");
  return configuration;
}

struct raft_configuration copy_configuration(const struct raft_configuration *source) {
  struct raft_configuration copy = {0};
  if (configurationCopy(source, &copy) != 0)
    fail("a configuration is invalid");
  return copy;
}
