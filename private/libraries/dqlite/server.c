// Implements raft_io and raft_fsm. As in the library's libuv backend, the term and the vote are
// written synchronously, and the other disk operations complete later, in order.
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "server.h"

struct operation {
  enum { SEND, APPEND, TRUNCATE, PUT_SNAPSHOT, GET_SNAPSHOT } kind;
  void *request;
  const struct raft_entry *entries; // APPEND
  struct raft_snapshot *snapshot;   // PUT_SNAPSHOT
  raft_index number; // The entries to append, the first index to delete, or the trailing entries
  struct operation *next;
};

void fail(const char *message) {
  fprintf(stderr, "%s\n", message);
  exit(1);
}

// Counts a write or a send. Returns false if the server has crashed before it.
static bool takes_effect(struct server *s) {
  if (s->effects_left == 0)
    return false;
  if (s->effects_left > 0)
    s->effects_left--;
  return true;
}

static int enqueue(struct operation **queue, struct operation operation) {
  while (*queue != NULL)
    queue = &(*queue)->next;
  *queue = arena_copy(&operation, sizeof operation);
  return 0;
}

// Copies entries for the library, which expects loaded and received entries to be in a batch.
static struct raft_entry *copy_entries(const struct raft_entry *source, size_t count) {
  struct raft_entry *entries = arena_copy(source, count * sizeof *source);
  for (size_t k = 0; k < count; k++)
    entries[k].batch = entries[k].buf.base;
  return entries;
}

static struct raft_snapshot *copy_snapshot(const struct raft_snapshot *source) {
  if (source == NULL)
    return NULL;
  struct raft_snapshot *snapshot = arena_copy(source, sizeof *source);
  snapshot->configuration = copy_configuration(&source->configuration);
  return snapshot;
}

static void store_entries(struct disk *disk, const struct raft_entry *entries, size_t count) {
  disk->entries = raft_realloc(disk->entries, (disk->length + count) * sizeof *entries);
  memcpy(disk->entries + disk->length, entries, count * sizeof *entries);
  disk->length += count;
}

// Stores a snapshot, and keeps `trailing` of the entries that it covers. 0 deletes the whole log.
static void store_snapshot(struct disk *disk, struct raft_snapshot *snapshot, raft_index trailing) {
  disk->snapshot = snapshot;
  if (trailing == 0) {
    disk->first_index = snapshot->index + 1;
    disk->entries = NULL;
    disk->length = 0;
  } else if (snapshot->index >= disk->first_index + trailing) {
    size_t deleted = snapshot->index + 1 - trailing - disk->first_index;
    disk->first_index += deleted;
    disk->length -= deleted;
    disk->entries = copy_entries(disk->entries + deleted, disk->length);
  }
}

// Completes the first operation in a queue.
static void complete(struct server *s, struct operation **queue) {
  struct operation *operation = *queue;
  *queue = operation->next;
  switch (operation->kind) {
  case SEND: {
    struct raft_io_send *request = operation->request;
    if (request->cb != NULL)
      request->cb(request, 0);
    break;
  }
  case APPEND: {
    struct raft_io_append *request = operation->request;
    if (takes_effect(s))
      store_entries(&s->disk, operation->entries, operation->number);
    request->cb(request, 0);
    break;
  }
  case TRUNCATE:
    if (takes_effect(s))
      s->disk.length = operation->number - s->disk.first_index;
    break;
  case PUT_SNAPSHOT: {
    struct raft_io_snapshot_put *request = operation->request;
    if (takes_effect(s))
      store_snapshot(&s->disk, operation->snapshot, operation->number);
    request->cb(request, 0);
    break;
  }
  case GET_SNAPSHOT: {
    struct raft_io_snapshot_get *request = operation->request;
    request->cb(request, copy_snapshot(s->disk.snapshot), 0);
    break;
  }
  }
}

static int io_init(struct raft_io *io, raft_id id, const char *address) { return 0; }

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *configuration) {
  struct server *s = io->impl;
  struct raft_entry entry = {.term = 1, .type = RAFT_CHANGE};
  int error = raft_configuration_encode(configuration, &entry.buf);
  s->disk = (struct disk){.term = 1, .first_index = 1};
  store_entries(&s->disk, &entry, 1);
  return error;
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *first_index,
                   struct raft_entry **entries, size_t *length) {
  const struct disk *disk = &((struct server *)io->impl)->disk;
  *term = disk->term;
  *vote = disk->vote;
  *snapshot = copy_snapshot(disk->snapshot);
  *first_index = disk->first_index;
  *entries = copy_entries(disk->entries, disk->length);
  *length = disk->length;
  return 0;
}

static int io_start(struct raft_io *io, unsigned interval, raft_io_tick_cb tick,
                    raft_io_recv_cb receive) {
  struct server *s = io->impl;
  s->tick = tick;
  s->receive = receive;
  return 0;
}

static int io_set_term(struct raft_io *io, raft_term term) {
  struct server *s = io->impl;
  if (takes_effect(s)) {
    s->disk.term = term;
    s->disk.vote = 0;
  }
  return 0;
}

static int io_set_vote(struct raft_io *io, raft_id vote) {
  struct server *s = io->impl;
  if (takes_effect(s))
    s->disk.vote = vote;
  return 0;
}

static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb cb) {
  struct server *s = io->impl;
  // A follower that has forgotten its leader addresses the response to a write to server 0.
  if (message->server_id == 0)
    return RAFT_NOCONNECTION;
  if (takes_effect(s)) {
    s->outbox = raft_realloc(s->outbox, (s->sent + 1) * sizeof *message);
    s->outbox[s->sent++] = *message;
  }
  request->cb = cb;
  return enqueue(&s->network_queue, (struct operation){SEND, request});
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry *entries, unsigned count, raft_io_append_cb cb) {
  struct server *s = io->impl;
  request->cb = cb;
  return enqueue(&s->disk_queue, (struct operation){APPEND, request, entries, .number = count});
}

static int io_truncate(struct raft_io *io, raft_index index) {
  struct server *s = io->impl;
  return enqueue(&s->disk_queue, (struct operation){TRUNCATE, .number = index});
}

static int io_snapshot_put(struct raft_io *io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb cb) {
  struct server *s = io->impl;
  request->cb = cb;
  return enqueue(&s->disk_queue, (struct operation){PUT_SNAPSHOT, request, .number = trailing,
                                                    .snapshot = copy_snapshot(snapshot)});
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb cb) {
  struct server *s = io->impl;
  request->cb = cb;
  return enqueue(&s->network_queue, (struct operation){GET_SNAPSHOT, request});
}

static raft_time io_time(struct raft_io *io) { return ((struct server *)io->impl)->now; }

static int io_random(struct raft_io *io, int min, int max) { return min; }

static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result) {
  struct machine *machine = fsm->data;
  machine->executed = command->base;
  machine->digest = raft_digest(machine->executed, machine->digest);
  *result = NULL;
  return 0;
}

static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer **buffers, unsigned *count) {
  struct raft_buffer buffer = {arena_copy(fsm->data, sizeof(struct machine)),
                               sizeof(struct machine)};
  *buffers = arena_copy(&buffer, sizeof buffer);
  *count = 1;
  return 0;
}

static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *buffer) {
  memcpy(fsm->data, buffer->base, buffer->len);
  return 0;
}

void server_start(struct server *s, const struct raft_configuration *initial) {
  struct raft *r = &s->raft;
  memset(r, 0, sizeof *s - offsetof(struct server, raft));
  s->effects_left = -1;
  s->now = ELECTION_TIMEOUT;
  s->fsm = (struct raft_fsm){1, &s->machine, fsm_apply, fsm_snapshot, fsm_restore};
  s->io = (struct raft_io){
      .version = 1,
      .impl = s,
      .init = io_init,
      .bootstrap = io_bootstrap,
      .load = io_load,
      .start = io_start,
      .set_term = io_set_term,
      .set_vote = io_set_vote,
      .send = io_send,
      .append = io_append,
      .truncate = io_truncate,
      .snapshot_put = io_snapshot_put,
      .snapshot_get = io_snapshot_get,
      .time = io_time,
      .random = io_random,
  };
  if (raft_init(r, &s->io, &s->fsm, s->id, s->name) != 0)
    fail(raft_errmsg(r));
  raft_set_election_timeout(r, ELECTION_TIMEOUT);
  raft_set_heartbeat_timeout(r, HEARTBEAT_TIMEOUT);
  raft_set_install_snapshot_timeout(r, SNAPSHOT_TIMEOUT);
  raft_set_max_catch_up_round_duration(r, CATCH_UP_TIMEOUT);
  raft_set_snapshot_threshold(r, UINT_MAX);
  raft_set_snapshot_trailing(r, 1);
  raft_set_pre_vote(r, s->pre_vote);
  if ((initial != NULL && raft_bootstrap(r, initial) != 0) || raft_start(r) != 0)
    fail(raft_errmsg(r));
}

void server_receive(struct server *s, struct raft_message message) {
  // The recipient takes ownership of these fields, and the message may be delivered again.
  struct raft_append_entries *append = &message.append_entries;
  if (message.type == RAFT_IO_APPEND_ENTRIES)
    append->entries = copy_entries(append->entries, append->n_entries);
  if (message.type == RAFT_IO_INSTALL_SNAPSHOT)
    message.install_snapshot.conf = copy_configuration(&message.install_snapshot.conf);
  s->receive(&s->io, &message);
}

void server_tick(struct server *s, raft_time milliseconds) {
  s->now += milliseconds;
  s->tick(&s->io);
}

void server_complete_write(struct server *s) {
  if (s->disk_queue != NULL && s->disk_queue->kind == TRUNCATE)
    complete(s, &s->disk_queue);
  if (s->disk_queue != NULL)
    complete(s, &s->disk_queue);
}

void server_settle(struct server *s) {
  for (;;) {
    bool is_saving_snapshot = s->raft.snapshot.put.data != NULL;
    if (s->network_queue != NULL)
      complete(s, &s->network_queue);
    else if (s->disk_queue != NULL && (!s->slow_disk || is_saving_snapshot))
      complete(s, &s->disk_queue);
    else
      break;
  }
  if (raft_state(&s->raft) == RAFT_UNAVAILABLE)
    fail("the library shut the server down");
}
