// A cluster in one thread, with an in-memory raft_io. The caller advances each server's clock and
// delivers each message. Messages may be lost, but those on one link stay in order.
#include <stdlib.h>
#include <string.h>

#include <raft.h>

enum { MAX_SERVERS = 4, CAPACITY = 256, ELECTION_TIMEOUT = 1000, HEARTBEAT_TIMEOUT = 100 };

static struct node {
  struct raft raft;
  struct raft_io io;
  struct raft_fsm fsm;
  raft_io_tick_cb tick;
  raft_io_recv_cb receive;
  raft_time now;
  char applied[CAPACITY]; // The state machine. Each command is one character.

  // The disk and its pending writes. The log keeps the entries that a snapshot covers.
  raft_term term;
  raft_id vote;
  struct raft_entry log[CAPACITY];
  size_t length;
  struct {
    struct raft_io_append *request;
    const struct raft_entry *entries;
    unsigned count;
  } pending[CAPACITY];
  size_t pending_count;
  struct raft_snapshot *snapshot;
  struct raft_io_snapshot_put *pending_put;
  bool is_disk_stalled;
} nodes[MAX_SERVERS + 1];

static const char *const addresses[] = {"", "1", "2", "3", "4"};

static struct packet {
  raft_id from;
  struct raft_message message;
} network[CAPACITY];
static size_t in_flight;

// The commands whose raft_apply callback has reported success.
static char acknowledged[CAPACITY];

static void require(bool holds, const char *expectation) {
  if (!holds) {
    fprintf(stderr, "setup failed: expected that %s\n", expectation);
    exit(2);
  }
}

static void *copy(const void *source, size_t size) {
  return size == 0 ? NULL : memcpy(raft_malloc(size), source, size);
}

// Copies entries into one batch, as the library expects of loaded and received entries.
static struct raft_entry *copy_entries(const struct raft_entry *source, size_t count) {
  struct raft_entry *entries = copy(source, count * sizeof *source);
  char *batch = count == 0 ? NULL : raft_malloc(count * CAPACITY);
  for (size_t k = 0; k < count; k++) {
    entries[k].batch = batch;
    entries[k].buf.base = memcpy(batch + k * CAPACITY, source[k].buf.base, source[k].buf.len);
  }
  return entries;
}

static struct raft_snapshot *copy_snapshot(const struct raft_snapshot *source) {
  struct raft_snapshot *snapshot = copy(source, sizeof *source);
  snapshot->bufs = copy(source->bufs, sizeof *source->bufs);
  snapshot->bufs->base = copy(source->bufs->base, source->bufs->len);
  raft_configuration_init(&snapshot->configuration);
  for (unsigned k = 0; k < source->configuration.n; k++) {
    const struct raft_server *server = &source->configuration.servers[k];
    raft_configuration_add(&snapshot->configuration, server->id, server->address, server->role);
  }
  return snapshot;
}

static void store(struct node *n, const struct raft_entry *entries, size_t count) {
  memcpy(n->log + n->length, copy_entries(entries, count), count * sizeof *entries);
  n->length += count;
}

static int io_init(struct raft_io *io, raft_id id, const char *address) { return 0; }

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *configuration) {
  struct node *n = io->impl;
  n->term = 1;
  n->length = 1;
  n->log[0] = (struct raft_entry){.term = 1, .type = RAFT_CHANGE};
  return raft_configuration_encode(configuration, &n->log[0].buf);
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *first_index,
                   struct raft_entry **entries, size_t *length) {
  struct node *n = io->impl;
  *term = n->term;
  *vote = n->vote;
  *snapshot = NULL;
  *first_index = 1;
  *entries = copy_entries(n->log, n->length);
  *length = n->length;
  return 0;
}

static int io_start(struct raft_io *io, unsigned interval, raft_io_tick_cb tick,
                    raft_io_recv_cb receive) {
  struct node *n = io->impl;
  n->tick = tick;
  n->receive = receive;
  return 0;
}

static int io_set_term(struct raft_io *io, raft_term term) {
  struct node *n = io->impl;
  n->term = term;
  n->vote = 0;
  return 0;
}

static int io_set_vote(struct raft_io *io, raft_id vote) {
  ((struct node *)io->impl)->vote = vote;
  return 0;
}

// The library only frees memory when a send completes, so this function omits the callback.
static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb cb) {
  require(in_flight < CAPACITY, "the network has room");
  struct packet packet = {((struct node *)io->impl)->raft.id, *message};
  struct raft_append_entries *append = &packet.message.append_entries;
  if (message->type == RAFT_IO_APPEND_ENTRIES)
    append->entries = copy_entries(append->entries, append->n_entries);
  network[in_flight++] = packet;
  return 0;
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry *entries, unsigned count, raft_io_append_cb cb) {
  struct node *n = io->impl;
  request->cb = cb;
  n->pending[n->pending_count].request = request;
  n->pending[n->pending_count].entries = entries;
  n->pending[n->pending_count++].count = count;
  return 0;
}

static int io_truncate(struct raft_io *io, raft_index index) {
  ((struct node *)io->impl)->length = index - 1;
  return 0;
}

// A restart ignores the snapshot and replays the log, so no program may restart a server that has
// installed a snapshot.
static int io_snapshot_put(struct raft_io *io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb cb) {
  struct node *n = io->impl;
  request->cb = cb;
  n->snapshot = copy_snapshot(snapshot);
  n->pending_put = request;
  return 0;
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb cb) {
  cb(request, copy_snapshot(((struct node *)io->impl)->snapshot), 0);
  return 0;
}

static raft_time io_time(struct raft_io *io) { return ((struct node *)io->impl)->now; }

static int io_random(struct raft_io *io, int min, int max) { return min; }

static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result) {
  strncat(fsm->data, command->base, 1);
  *result = NULL;
  return 0;
}

static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer **buffers, unsigned *count) {
  struct raft_buffer buffer = {copy(fsm->data, CAPACITY), CAPACITY};
  *buffers = copy(&buffer, sizeof buffer);
  *count = 1;
  return 0;
}

static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *buffer) {
  memcpy(fsm->data, buffer->base, CAPACITY);
  return 0;
}

// Completes a server's pending writes, unless its disk is stalled.
static void flush(raft_id id) {
  struct node *n = &nodes[id];
  if (n->is_disk_stalled)
    return;
  for (size_t k = 0; k < n->pending_count; k++) {
    store(n, n->pending[k].entries, n->pending[k].count);
    n->pending[k].request->cb(n->pending[k].request, 0);
  }
  n->pending_count = 0;
  if (n->pending_put != NULL)
    n->pending_put->cb(n->pending_put, 0);
  n->pending_put = NULL;
}

// Starts a server from its disk, after bootstrapping it with `initial` if that is not NULL.
static void start(raft_id id, const struct raft_configuration *initial) {
  struct node *n = &nodes[id];
  n->applied[0] = '\0';
  n->pending_count = 0;
  n->is_disk_stalled = false;
  n->now += ELECTION_TIMEOUT;
  n->fsm = (struct raft_fsm){1, n->applied, fsm_apply, fsm_snapshot, fsm_restore};
  n->io = (struct raft_io){
      .version = 1,
      .impl = n,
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
  require(raft_init(&n->raft, &n->io, &n->fsm, id, addresses[id]) == 0, "raft_init succeeds");
  require(initial == NULL || raft_bootstrap(&n->raft, initial) == 0, "raft_bootstrap succeeds");
  require(raft_start(&n->raft) == 0, "raft_start succeeds");
}

// Starts servers 1 to `count`. The first `voters` of them are voters, and the rest are stand-bys.
static void start_cluster(raft_id count, raft_id voters) {
  struct raft_configuration initial;
  raft_configuration_init(&initial);
  for (raft_id id = 1; id <= count; id++)
    raft_configuration_add(&initial, id, addresses[id], id <= voters ? RAFT_VOTER : RAFT_STANDBY);
  for (raft_id id = 1; id <= count; id++)
    start(id, &initial);
}

static bool is_leader(raft_id id) { return raft_state(&nodes[id].raft) == RAFT_LEADER; }

static void tick(raft_id id, raft_time milliseconds) {
  nodes[id].now += milliseconds;
  nodes[id].tick(&nodes[id].io);
  flush(id);
}

static void lose_messages(void) { in_flight = 0; }

// Delivers the oldest message on a link. Returns false if there is none.
static bool deliver(raft_id from, raft_id to) {
  for (size_t k = 0; k < in_flight; k++) {
    struct raft_message message = network[k].message;
    if (network[k].from != from || message.server_id != to)
      continue;
    memmove(network + k, network + k + 1, (--in_flight - k) * sizeof *network);
    message.server_id = from;
    message.server_address = addresses[from];
    nodes[to].receive(&nodes[to].io, &message);
    flush(to);
    return true;
  }
  return false;
}

// Advances the first server's clock, and delivers messages between the two until none is left.
static void exchange(raft_id id, raft_id other, raft_time milliseconds) {
  tick(id, milliseconds);
  while (deliver(id, other) || deliver(other, id)) {
  }
}

// Lets a leader and a follower communicate for three heartbeat intervals.
static void replicate(raft_id leader, raft_id follower) {
  for (int round = 0; round < 3; round++)
    exchange(leader, follower, HEARTBEAT_TIMEOUT);
}

// Lets two servers time out in turn while they reach only each other. Returns true if one wins.
static bool elect_either(raft_id a, raft_id b) {
  for (int round = 0; round < 1000 && !is_leader(a) && !is_leader(b); round++) {
    lose_messages();
    exchange(round % 2 == 0 ? a : b, round % 2 == 0 ? b : a, ELECTION_TIMEOUT);
  }
  return is_leader(a) || is_leader(b);
}

// Cuts a server off until it has timed out and become a candidate.
static void time_out(raft_id id) {
  for (int round = 0; round < 3 && raft_state(&nodes[id].raft) != RAFT_CANDIDATE; round++)
    tick(id, ELECTION_TIMEOUT);
  lose_messages();
}

// Has a server campaign while it can reach only the given voters, of which the second may be 0.
// Returns true if it wins. Its first AppendEntries requests are then in flight.
static bool elect(raft_id id, raft_id voter, raft_id other_voter) {
  const raft_id voters[] = {voter, other_voter, 0};
  time_out(id);
  for (const raft_id *v = voters; *v != 0; v++)
    time_out(*v);
  for (int round = 0; round < 5 && !is_leader(id); round++) {
    lose_messages();
    tick(id, ELECTION_TIMEOUT);
    for (const raft_id *v = voters; *v != 0; v++)
      if (deliver(id, *v))
        deliver(*v, id);
  }
  return is_leader(id);
}

static void on_applied(struct raft_apply *request, int status, void *result) {
  if (status == 0)
    strcat(acknowledged, request->data);
}

// Submits a command of one character.
static void submit(raft_id id, char *command) {
  struct raft_apply *request = raft_calloc(1, sizeof *request);
  struct raft_buffer buffer = {strcpy(raft_calloc(1, 8), command), 8};
  request->data = command;
  require(raft_apply(&nodes[id].raft, request, &buffer, 1, on_applied) == 0, "raft_apply succeeds");
  flush(id);
}

// Starts to remove a server. Returns the library's error code.
static int remove_server(raft_id leader, raft_id id) {
  int error =
      raft_remove(&nodes[leader].raft, raft_calloc(1, sizeof(struct raft_change)), id, NULL);
  flush(leader);
  return error;
}

// Starts to change a server's role.
static void assign(raft_id leader, raft_id id, int role) {
  struct raft_change *request = raft_calloc(1, sizeof *request);
  require(raft_assign(&nodes[leader].raft, request, id, role, NULL) == 0, "raft_assign succeeds");
  flush(leader);
}

// Makes a server take a snapshot after every second entry, and keep one trailing entry.
static void compact_early(raft_id id) {
  raft_set_snapshot_threshold(&nodes[id].raft, 2);
  raft_set_snapshot_trailing(&nodes[id].raft, 1);
}

// Returns the program's exit code, and prints the symptom if it occurred.
static int report(bool is_reproduced, const char *symptom) {
  if (is_reproduced)
    printf("REPRODUCED: %s\n", symptom);
  return is_reproduced;
}

// Compares the acknowledged commands with a leader's state machine, which must have applied the
// latest of them. Returns the program's exit code.
static int verdict(raft_id leader, char latest) {
  const char *applied = nodes[leader].applied;
  require(strchr(applied, latest) != NULL, "the final leader applies its own command");
  printf("acknowledged: %s; applied by leader %llu: %s\n", acknowledged, leader, applied);
  for (const char *command = acknowledged; *command != '\0'; command++)
    if (strchr(applied, *command) == NULL) {
      printf("REPRODUCED: the acknowledged command %c is lost\n", *command);
      return 1;
    }
  return 0;
}
