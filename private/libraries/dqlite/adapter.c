// The adapter for canonical/raft. See docs/reference/adapter-protocol.md.
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "server.h"

struct server *servers;

static bool equals(const char *a, const char *b) { return strcmp(a, b) == 0; }

// Returns true if a server is a spare while it is not a member. The other servers join and leave
// with raft_add and raft_remove. The gallery expects servers 3 and 4 to join with a single entry.
static bool rests_as_spare(raft_id id) { return id == 3 || id == 4; }

// Adds the options of a cluster: those that are always on, and the requested optional ones.
static void add_options(rjson *json, const rjson *init) {
  const char *optional[] = {"PreVote", "LeadershipTransfer", "SingleServerChanges", "Compaction",
                            "AsynchronousStorage"};
  rjson *options = rjson_add_array(json, "options");
  rjson_add_string(options, NULL, "CheckQuorum");
  for (size_t k = 0; k < sizeof optional / sizeof *optional; k++)
    if (rjson_contains(init, "options", optional[k]))
      rjson_add_string(options, NULL, optional[k]);
}

static void create_cluster(const rjson *init, rjson *response) {
  const rjson *voters = rjson_get(init, "initialVoters");
  if (voters == NULL)
    voters = rjson_get(init, "servers");
  if (rjson_count(voters, NULL) == 1) {
    rjson_add_string(response, "refused", "a sole voter is already leader when raft_start returns");
    return;
  }

  arena_reset();
  int count = adapter_server_count();
  servers = raft_calloc(count, sizeof *servers);
  struct raft_configuration initial = {0};
  for (int id = 1; id <= count; id++) {
    struct server *s = &servers[id - 1];
    *s = (struct server){id, adapter_name(id),
                         .pre_vote = rjson_contains(init, "options", "PreVote"),
                         .slow_disk = rjson_contains(init, "options", "AsynchronousStorage")};
    bool is_voter = rjson_contains(voters, NULL, s->name);
    s->was_absent = !is_voter && !rests_as_spare(id);
    if (!s->was_absent)
      raft_configuration_add(&initial, id, s->name, is_voter ? RAFT_VOTER : RAFT_SPARE);
  }
  for (int k = 0; k < count; k++)
    server_start(&servers[k], &initial);

  rjson *header = rjson_new();
  add_options(header, init);
  rjson_add_copy(header, "initialVoters", voters);
  open_traces(header);
  rjson_free(header);

  rjson_add_bool(response, "ready", true);
  rjson *implementation = rjson_add_object(response, "implementation");
  rjson_add_string(implementation, "name", "dqlite raft");
  rjson_add_string(implementation, "version", LIBRARY_VERSION);
  add_options(response, init);
  rjson_add_words(response, "can", "crash meanwhile shorten");
  rjson_add_words(response, "does",
                  "UpdateTerm BecomeCandidate BecomeLeader AdvanceCommitIndex ApplyEntry "
                  "RequestVote RequestPreVote AppendEntries InstallSnapshot TimeoutNow StepDown "
                  "LeaderContactLapsed");
  rjson_add_words(response, "mayDecline", "AdvanceCommitIndex");
}

static void deliver(struct server *s, const rjson *json) {
  struct raft_message message = *(const struct raft_message *)adapter_attached(json, NULL);
  struct raft_append_entries *append = &message.append_entries;
  if (message.type == RAFT_IO_APPEND_ENTRIES) {
    bool has_bootstrap_entry = append->prev_log_index == 0;
    append->n_entries = has_bootstrap_entry + rjson_count(json, "entries");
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
static int perform(struct server *s, const rjson *event) {
  struct raft *r = &s->raft;
  const char *action = rjson_string(event, "action");
  const rjson *args = rjson_get(event, "args");
  raft_id target = adapter_id(rjson_string(args, "j"));

  if (equals(action, "ClientRequest"))
    return submit(r, rjson_string(args, "v"));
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

  if (rjson_get(event, "message") != NULL)
    deliver(s, rjson_get(event, "message"));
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

// Returns true if the specification would always react to a message: by starting an election, or by
// adopting its term. The library ignores such a message if the server's role does not expect it.
static bool demands_reaction(const rjson *message, const rjson *state) {
  if (message == NULL || rjson_is(message, "type", "PreVoteResponse"))
    return false;
  return rjson_is(message, "type", "TimeoutNowRequest") ||
         rjson_int(message, "term") > rjson_int(state, "currentTerm");
}

// Returns true if a voter has denied a vote without adopting the later term of the request, because
// it follows a leader. The candidate ignores the denial, whose term is stale.
static bool disregards_election(const struct server *s, const rjson *message, const rjson *state) {
  return rjson_is(message, "type", "RequestVoteRequest") &&
         !rjson_bool(message, "leadershipTransfer") &&
         rjson_int(message, "term") > rjson_int(state, "currentTerm") &&
         s->raft.state == RAFT_FOLLOWER && s->raft.follower_state.current_leader.id != 0 &&
         role_in(&s->raft.configuration, s->id) == RAFT_VOTER;
}

static bool is_same_json(const rjson *a, const rjson *b) {
  rtext first = {0}, second = {0};
  rjson_print(&first, a);
  rjson_print(&second, b);
  bool is_same = equals(first.data, second.data);
  free(first.data);
  free(second.data);
  return is_same;
}

// Fills in the response to an event that a server has accepted, and records the step.
static void finish_step(struct server *s, const rjson *event, const rjson *before,
                        rjson *response) {
  const rjson *message = rjson_get(event, "message"), *meanwhile = rjson_get(event, "meanwhile");
  bool crashes = rjson_get(event, "crash") != NULL;
  server_settle(s);
  if (meanwhile != NULL) {
    deliver(s, meanwhile);
    server_settle(s);
  }
  if (crashes)
    server_start(s, NULL);

  rjson *state = state_json(s);
  if (meanwhile == NULL && disregards_election(s, message, state))
    s->sent = 0;
  bool has_effect = s->sent > 0 || crashes || !is_same_json(before, state);
  if (!has_effect && demands_reaction(message, state)) {
    rjson_add_string(response, "lost", "the server ignored the message");
  } else {
    char digest[17];
    snprintf(digest, sizeof digest, "%" PRIx64, s->machine.digest);
    rjson_add_copy(response, "state", state);
    rjson_add_string(response, "digest", digest);
    rjson_add_string(response, "executed", s->machine.executed);
    if (has_effect || message != NULL)
      report_step(s, event, state);
  }
  s->outbox = NULL;
  s->sent = 0;
  rjson_free(state);
}

static void step(const rjson *event, rjson *response) {
  struct server *s = &servers[adapter_id(rjson_string(event, "server")) - 1];
  rjson *before = state_json(s);
  s->effects_left = rjson_get(event, "crash") == NULL ? -1 : rjson_int(event, "crash");
  int error = perform(s, event);
  if (error != 0)
    rjson_add_string(response, "refused", raft_strerror(error));
  else
    finish_step(s, event, before, response);
  rjson_free(before);
}

int main(void) { return adapter_serve(create_cluster, step, NULL); }
