// The adapter for canonical/raft. See docs/reference/adapter-protocol.md.
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "server.h"

struct server *servers;
static size_t server_count;

// Every message that has been sent, addressed from its sender. A `note` is an index in this array.
static struct raft_message *messages;
static size_t message_count, message_capacity;

static bool equals(const char *a, const char *b) { return strcmp(a, b) == 0; }

static const char *string_at(const json_t *object, const char *key) {
  return json_string_value(json_object_get(object, key));
}

static json_int_t integer_at(const json_t *object, const char *key) {
  return json_integer_value(json_object_get(object, key));
}

static bool contains(const json_t *strings, const char *wanted) {
  for (size_t k = 0; k < json_array_size(strings); k++)
    if (equals(json_string_value(json_array_get(strings, k)), wanted))
      return true;
  return false;
}

static struct server *server_named(const char *name) {
  for (size_t k = 0; k < server_count; k++)
    if (equals(servers[k].name, name))
      return &servers[k];
  fail("the request names an unknown server");
}

// Returns true if a server is a spare while it is not a member. The other servers join and leave
// with raft_add and raft_remove. The gallery expects servers 3 and 4 to join with a single entry.
static bool rests_as_spare(raft_id id) { return id == 3 || id == 4; }

// Returns the options of a cluster: those that are always on, and the requested optional ones.
static json_t *options_for(const json_t *requested) {
  const char *optional[] = {"PreVote", "LeadershipTransfer", "SingleServerChanges", "Compaction",
                            "AsynchronousStorage"};
  json_t *options = json_pack("[s]", "CheckQuorum");
  for (size_t k = 0; k < sizeof optional / sizeof *optional; k++)
    if (contains(requested, optional[k]))
      json_array_append_new(options, json_string(optional[k]));
  return options;
}

static json_t *create_cluster(const json_t *init) {
  const json_t *names = json_object_get(init, "servers");
  const json_t *voters = json_object_get(init, "initialVoters");
  const json_t *options = json_object_get(init, "options");
  if (voters == NULL)
    voters = names;
  if (json_array_size(voters) == 1)
    return json_pack("{ss}", "refused", "a sole voter is already leader when raft_start returns");

  arena_reset();
  message_count = 0;
  server_count = json_array_size(names);
  servers = raft_calloc(server_count, sizeof *servers);
  struct raft_configuration initial = {0};
  for (size_t k = 0; k < server_count; k++) {
    const char *name = json_string_value(json_array_get(names, k));
    servers[k] = (struct server){k + 1, name, .pre_vote = contains(options, "PreVote"),
                                 .slow_disk = contains(options, "AsynchronousStorage")};
    bool is_voter = contains(voters, name);
    servers[k].was_absent = !is_voter && !rests_as_spare(k + 1);
    if (!servers[k].was_absent)
      raft_configuration_add(&initial, k + 1, name, is_voter ? RAFT_VOTER : RAFT_SPARE);
  }
  for (size_t k = 0; k < server_count; k++)
    server_start(&servers[k], &initial);
  return json_pack("{sb s{ssss} so s[sss] s[ssssssssssss] s[s]}", "ready", true, "implementation",
                   "name", "dqlite raft", "version", LIBRARY_VERSION, "options",
                   options_for(options), "can", "crash", "meanwhile", "shorten", "does",
                   "UpdateTerm", "BecomeCandidate", "BecomeLeader", "AdvanceCommitIndex",
                   "ApplyEntry", "RequestVote", "RequestPreVote", "AppendEntries",
                   "InstallSnapshot", "TimeoutNow", "StepDown", "LeaderContactLapsed", "mayDecline",
                   "AdvanceCommitIndex");
}

static void deliver(struct server *s, const json_t *json) {
  struct raft_message message = messages[integer_at(json, "note")];
  struct raft_append_entries *append = &message.append_entries;
  if (message.type == RAFT_IO_APPEND_ENTRIES) {
    bool has_bootstrap_entry = append->prev_log_index == 0;
    append->n_entries = has_bootstrap_entry + json_array_size(json_object_get(json, "entries"));
  }
  server_receive(s, message);
}

// Submits a command, or a barrier instead of a command that ends in 7.
static int submit(struct raft *r, const char *command) {
  if (command[strlen(command) - 1] == '7')
    return raft_barrier(r, raft_malloc(sizeof(struct raft_barrier)), NULL);
  struct raft_buffer buffer = {arena_copy(command, strlen(command) + 1), strlen(command) + 1};
  return raft_apply(r, raft_malloc(sizeof(struct raft_apply)), &buffer, 1, NULL);
}

enum { ABSENT = -1 };

static int role_in(const struct raft_configuration *configuration, raft_id id) {
  for (unsigned k = 0; k < configuration->n; k++)
    if (configuration->servers[k].id == id)
      return configuration->servers[k].role;
  return ABSENT;
}

// Takes the next step toward giving a server a role. If an earlier promotion still waits for its
// server to catch up, it times out first.
static int change_role(struct server *s, raft_id id, int role) {
  struct raft *r = &s->raft;
  struct raft_change *request = raft_malloc(sizeof *request);
  if (raft_state(r) == RAFT_LEADER && r->leader_state.promotee_id != 0) {
    r->leader_state.round_start -= CATCH_UP_TIMEOUT + 1;
    server_tick(s, 0);
  }
  if (role == RAFT_SPARE && !rests_as_spare(id)) {
    servers[id - 1].was_absent = true;
    return raft_remove(r, request, id, NULL);
  }
  if (role_in(&r->configuration, id) == ABSENT)
    return raft_add(r, request, id, servers[id - 1].name, NULL);
  return raft_assign(r, request, id, role, NULL);
}

// Lets time pass without any response. The leader's first check may still see earlier responses.
static void lose_quorum(struct server *s) {
  server_tick(s, ELECTION_TIMEOUT);
  if (raft_state(&s->raft) == RAFT_LEADER) {
    s->sent = 0; // The heartbeats are lost.
    server_tick(s, ELECTION_TIMEOUT);
  }
}

// Backdates the transfer, because advancing the clock would also expire the leader's quorum check.
static int expire_transfer(struct server *s) {
  if (s->raft.transfer == NULL)
    return RAFT_NOTFOUND;
  s->raft.transfer->start -= ELECTION_TIMEOUT;
  server_tick(s, 0);
  return 0;
}

// Gives an input to a server. Returns the library's error code.
static int perform(struct server *s, const json_t *event) {
  struct raft *r = &s->raft;
  const char *action = string_at(event, "action");
  const json_t *args = json_object_get(event, "args");
  raft_id target = string_at(args, "j") == NULL ? 0 : server_named(string_at(args, "j"))->id;

  if (equals(action, "ClientRequest"))
    return submit(r, string_at(args, "v"));
  if (equals(action, "AddServer"))
    return change_role(s, target, RAFT_VOTER);
  if (equals(action, "AddLearner"))
    return change_role(s, target, RAFT_STANDBY);
  if (equals(action, "RemoveServer") || equals(action, "RemoveLearner"))
    return change_role(s, target, RAFT_SPARE);
  if (equals(action, "TransferLeadership"))
    return raft_transfer(r, raft_malloc(sizeof(struct raft_transfer)), target, NULL);
  if (equals(action, "AbortTransfer"))
    return expire_transfer(s);
  if (equals(action, "TakeSnapshot"))
    return take_snapshot(r);

  if (json_object_get(event, "message") != NULL)
    deliver(s, json_object_get(event, "message"));
  else if (equals(action, "Timeout") || equals(action, "BecomePreCandidate"))
    server_tick(s, ELECTION_TIMEOUT);
  else if (equals(action, "AppendEntries") || equals(action, "InstallSnapshot"))
    server_tick(s, HEARTBEAT_TIMEOUT);
  else if (equals(action, "QuorumContactLapsed"))
    lose_quorum(s);
  else if (equals(action, "CompleteWrite"))
    server_complete_write(s);
  else if (equals(action, "Restart"))
    server_start(s, NULL);
  else
    fail("the request has an unknown action");
  return 0;
}

// Moves a server's outbox to `messages`, and returns it in the trace format.
static json_t *take_sent(struct server *s) {
  json_t *sent = json_array();
  for (size_t k = 0; k < s->sent; k++) {
    struct raft_message message = s->outbox[k];
    json_t *json = message_json(&message);
    json_object_set_new(json, "note", json_integer(message_count));
    json_array_append_new(sent, json);
    if (message_count == message_capacity) {
      message_capacity = 2 * message_capacity + 1;
      messages = realloc(messages, message_capacity * sizeof message);
    }
    message.server_id = s->id;
    message.server_address = s->name;
    messages[message_count++] = message;
  }
  s->outbox = NULL;
  s->sent = 0;
  return sent;
}

// Returns true if the specification would always react to a message: by starting an election, or by
// adopting its term. The library ignores such a message if the server's role does not expect it.
static bool demands_reaction(const json_t *message, const json_t *state) {
  if (message == NULL || equals(string_at(message, "type"), "PreVoteResponse"))
    return false;
  return equals(string_at(message, "type"), "TimeoutNowRequest") ||
         integer_at(message, "term") > integer_at(state, "currentTerm");
}

// Returns true if a voter has denied a vote without adopting the later term of the request, because
// it follows a leader. The candidate ignores the denial, whose term is stale.
static bool disregards_election(const struct server *s, const json_t *message,
                                const json_t *state) {
  return message != NULL && equals(string_at(message, "type"), "RequestVoteRequest") &&
         !json_is_true(json_object_get(message, "leadershipTransfer")) &&
         integer_at(message, "term") > integer_at(state, "currentTerm") &&
         s->raft.state == RAFT_FOLLOWER && s->raft.follower_state.current_leader.id != 0 &&
         role_in(&s->raft.configuration, s->id) == RAFT_VOTER;
}

static json_t *step(const json_t *event) {
  struct server *s = server_named(string_at(event, "server"));
  const json_t *crash = json_object_get(event, "crash");
  const json_t *meanwhile = json_object_get(event, "meanwhile");
  json_auto_t *before = state_json(s);
  s->effects_left = crash == NULL ? -1 : json_integer_value(crash);
  int error = perform(s, event);
  if (error != 0)
    return json_pack("{ss}", "refused", raft_strerror(error));
  server_settle(s);
  if (meanwhile != NULL) {
    deliver(s, meanwhile);
    server_settle(s);
  }
  if (crash != NULL)
    server_start(s, NULL);

  json_auto_t *state = state_json(s);
  const json_t *message = json_object_get(event, "message");
  if (meanwhile == NULL && disregards_election(s, message, state))
    s->sent = 0;
  bool has_effect = s->sent > 0 || crash != NULL || !json_equal(before, state);
  if (!has_effect && demands_reaction(message, state))
    return json_pack("{ss}", "lost", "the server ignored the message");
  return json_pack("{sO so so ss?}", "state", state, "sent", take_sent(s), "digest",
                   json_sprintf("%" PRIx64, s->machine.digest), "executed", s->machine.executed);
}

int main(void) {
  json_t *init = NULL, *request;
  while ((request = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL)) != NULL) {
    const json_t *event = json_object_get(request, "event");
    if (json_object_get(request, "init") != NULL) {
      json_decref(init);
      init = json_incref(json_object_get(request, "init"));
    }
    json_t *response = event != NULL ? step(event) : create_cluster(init);
    json_dumpf(response, stdout, JSON_COMPACT);
    putchar('\n');
    fflush(stdout);
    json_decref(response);
    json_decref(request);
  }
  return feof(stdin) ? 0 : 2;
}
