// A server of the cluster under test: the library, with a simulated disk, network and clock.
#pragma once

#include <stddef.h>
#include <stdint.h>

#include <raft.h>

#include "protocol.h"

// The timeouts in milliseconds. No run has enough heartbeats to add up to an election timeout.
enum {
  HEARTBEAT_TIMEOUT = 1,
  SNAPSHOT_TIMEOUT = 3,
  CATCH_UP_TIMEOUT = 6,
  ELECTION_TIMEOUT = 1000000,
};

// The state machine. A snapshot is a copy of this struct.
struct machine {
  uint64_t digest;
  const char *executed;
};

struct disk {
  raft_term term;
  raft_id vote;
  struct raft_snapshot *snapshot;
  raft_index first_index;
  struct raft_entry *entries;
  size_t length;
};

struct operation;

struct server {
  raft_id id;
  const char *name;
  bool pre_vote;
  bool slow_disk;  // Log writes wait for server_complete_write.
  bool was_absent; // Some configuration has not listed this server, even as a spare.
  struct disk disk;
  raft_time now;

  // The messages that the current step has sent.
  struct raft_message *outbox;
  size_t sent;
  // The number of writes and sends that still take effect before a crash, or -1 for no limit.
  long effects_left;

  // A restart resets the remaining fields.
  struct raft raft;
  struct raft_io io;
  struct raft_fsm fsm;
  struct machine machine;
  raft_io_tick_cb tick;
  raft_io_recv_cb receive;
  struct operation *network_queue, *disk_queue;
};

// adapter.c

// The servers of the current cluster. The server with ID k is at index k - 1.
extern struct server *servers;

// arena.c

// Frees the memory of the previous cluster, and makes raft_malloc allocate from a new arena.
void arena_reset(void);
// Returns a copy of `size` bytes in the arena.
void *arena_copy(const void *source, size_t size);

// server.c

// Prints a message and exits with code 1.
[[noreturn]] void fail(const char *message);
// Starts a server from its disk, or bootstraps it with `initial` if that is not NULL.
void server_start(struct server *s, const struct raft_configuration *initial);
// Delivers a message, whose `server_id` and `server_address` name the sender.
void server_receive(struct server *s, struct raft_message message);
// Advances the clock and runs the tick callback.
void server_tick(struct server *s, raft_time milliseconds);
// Completes the oldest pending append, along with the truncation before it.
void server_complete_write(struct server *s);
// Completes all pending operations, except for log writes on a slow disk.
void server_settle(struct server *s);

// internals.c

// Takes a snapshot at last_applied, as the library does at its threshold. Returns an error code.
int take_snapshot(struct raft *r);
// Returns the entry at an index, or NULL.
const struct raft_entry *entry_at(struct raft *r, raft_index index);
struct raft_configuration decode_configuration(const struct raft_buffer *buffer);
struct raft_configuration copy_configuration(const struct raft_configuration *source);

// trace.c

// Returns a server's state in the trace format. The caller frees it.
rjson *state_json(struct server *s);
// Deletes the traces of the previous cluster, and opens a recorder for each server.
void open_traces(const rjson *header);
// Reports the messages in a server's outbox as sent, and records its step.
void report_step(const struct server *s, const rjson *event, const rjson *state);
