// Connects your Raft implementation to `raft-conformance fuzz`. This file is valid C and C++.
//
// Fill in each STUB, and then set FILLED_IN. Each function must finish its work before it returns,
// without real timers or a real network. protocol.h describes the helper functions, and
// docs/reference/adapter-protocol.md in raft-conformance defines the states and messages.
#include "protocol.h"

static const bool FILLED_IN = false;
// The options that your Raft uses, such as "LeaderNoOp Compaction SingleServerChanges".
static const char OPTIONS[] = "";
// The actions that a server takes on its own, in the same step as the input that enables them.
static const char DOES[] =
    "UpdateTerm BecomeLeader AdvanceCommitIndex ApplyEntry RequestVote AppendEntries "
    "RequestPreVote BecomeCandidate LeaderContactLapsed InstallSnapshot AppendNewConfiguration "
    "StepDown";
// The requests that a server may reject, and the actions that it may postpone.
static const char MAY_DECLINE[] = "AddLearner RemoveLearner";

enum timer { ELECTION_TIMER, HEARTBEAT_TIMER, TIMER_COUNT };

// Starts or resets a server's timer. Your Raft must call this function instead of using a clock. A
// timer fires only once, so its handler must start it again.
void start_timer(int id, enum timer timer);
// Cancels a timer, if it is pending.
void stop_timer(int id, enum timer timer);

// One of your servers, and the storage that survives its restarts.
struct server {
  int id;
};

// Returns a new follower with empty storage, and starts its election timer. The IDs go from 1 to
// adapter_server_count(). If `cluster` has "initialVoters", they are the first configuration.
//
// The server's storage must skip each write after a crash, as in:
//
//   if (adapter_may_write())
//     s->disk.term_and_vote = term_and_vote;
//
// The server's transport must report each message instead of delivering it, as in:
//
//   rjson *message = adapter_send("RequestVoteResponse", s->id, dest, response->term);
//   rjson_add_bool(message, "voteGranted", response->granted);
//   adapter_attach(message, response, sizeof *response);
static struct server *server_create(int id, const rjson *cluster) {
  (void)id, (void)cluster;
  adapter_stub("server_create"); // STUB
  return NULL;
}

// Frees a server and its storage.
static void server_destroy(struct server *s) {
  (void)s;
  adapter_stub("server_destroy"); // STUB
}

// Fires the election timer.
static void server_timeout(struct server *s) {
  (void)s;
  adapter_stub("server_timeout"); // STUB
}

// Fires the leader's heartbeat timer.
static void server_heartbeat(struct server *s) {
  (void)s;
  adapter_stub("server_heartbeat"); // STUB
}

// Submits a command without waiting for it to commit. Returns false if it is rejected. The string
// is freed after the step, so use adapter_copy if your Raft does not copy it. If your Raft later
// tells the client the outcome, call one of the adapter_report functions.
static bool server_client_request(struct server *s, const char *command) {
  (void)s, (void)command;
  adapter_stub("server_client_request"); // STUB
  return true;
}

// Delivers a message from the server with ID `source`. Returns false if the server drops it without
// any effect. Use adapter_attached(message, NULL), or read fields as in rjson_int(message, "term").
static bool server_receive(struct server *s, int source, const rjson *message) {
  (void)s, (void)source, (void)message;
  adapter_stub("server_receive"); // STUB
  return true;
}

// Replaces the server with a new one that has only the old one's storage.
static void server_restart(struct server *s) {
  (void)s;
  adapter_stub("server_restart"); // STUB
}

// Adds the server's variables to `state`. Omit any that your Raft does not have. For example:
//
//   rjson_add_string(state, "role", "Leader");
//   rjson_add_int(state, "currentTerm", 1); // and commitIndex and lastApplied
//   rjson_add_string(state, "votedFor", adapter_name(voted_for));
//   rjson *log = rjson_add_array(state, "log");
//   rjson *entry = rjson_add_object(log, NULL); // for each entry
//   rjson_add_int(entry, "term", 1);
//   rjson_add_bytes(entry, "value", data, size);
//   rjson *next = rjson_add_object(state, "nextIndex"); // and matchIndex
//   rjson_add_int(next, adapter_name(peer), 2); // for each other server
static void server_state(struct server *s, rjson *state) {
  (void)s, (void)state;
  adapter_stub("server_state"); // STUB
}

// Adds every command that the state machine has executed, in order, as in
// rjson_add_string(commands, NULL, "x"). A snapshot must include this list.
static void server_commands(struct server *s, rjson *commands) {
  (void)s, (void)commands;
  adapter_stub("server_commands"); // STUB
}

// The remaining stubs are called only with the options that they name. With Compaction, add
// "snapshot" to the state. Its lastIncludedIndex and lastIncludedTerm start at 0. With membership
// changes, add "configuration" to the state, and also to its snapshot and to each
// InstallSnapshotRequest. A configuration entry executes no command. If your Raft uses a
// configuration only once it is applied, also list ConfigurationAppliedLate.
//
// PreVote needs no further stub. During a pre-vote, report the role "PreCandidate", and the
// pre-votes in "votesGranted". A PreVoteRequest has the next term, and so does a PreVoteResponse
// that grants it. With PreVote or CheckQuorum, a follower may trust its leader until its election
// timer fires. Only if a separate clock ends that trust, remove LeaderContactLapsed from the list
// of actions above, and add a case below that advances this clock.

// Takes a snapshot at lastApplied, and compacts the log (Compaction). Returns false if the server
// rejects the request.
static bool server_take_snapshot(struct server *s) {
  (void)s;
  adapter_stub("server_take_snapshot"); // STUB
  return true;
}

// Proposes to add a voter (SingleServerChanges). Returns false if the server rejects the request.
static bool server_add_server(struct server *s, int id) {
  (void)s, (void)id;
  adapter_stub("server_add_server"); // STUB
  return true;
}

// Proposes to remove a voter (SingleServerChanges). Returns false if the server rejects the
// request.
static bool server_remove_server(struct server *s, int id) {
  (void)s, (void)id;
  adapter_stub("server_remove_server"); // STUB
  return true;
}

// Proposes a new set of voters (JointConsensus). Returns false if the server rejects the request.
// `voters` is an array of names.
static bool server_change_configuration(struct server *s, const rjson *voters) {
  (void)s, (void)voters;
  adapter_stub("server_change_configuration"); // STUB
  return true;
}

// The rest of this file handles the requests. Only further options need changes here.

static struct server *servers[ADAPTER_MAX_SERVERS + 1]; // Indexed by ID
static bool is_pending[ADAPTER_MAX_SERVERS + 1][TIMER_COUNT];
static bool election_timer_reset;
static const char *timer_effect; // The last change to a timer in this step, in words

static void check_timer(int id) {
  if (id < 1 || id > adapter_server_count())
    adapter_misuse("a timer has an unknown server ID. Use 1 to adapter_server_count().");
}

void start_timer(int id, enum timer timer) {
  check_timer(id);
  timer_effect = "started a timer";
  is_pending[id][timer] = true;
  if (timer == ELECTION_TIMER)
    election_timer_reset = true;
}

void stop_timer(int id, enum timer timer) {
  check_timer(id);
  if (is_pending[id][timer])
    timer_effect = "stopped a timer";
  is_pending[id][timer] = false;
}

// Returns the first requested option that is not in OPTIONS, or NULL.
static const char *missing_option(const rjson *cluster) {
  rjson *known = rjson_new();
  rjson_add_words(known, "options", OPTIONS);
  const rjson *option = rjson_first(cluster, "options");
  while (option != NULL && rjson_contains(known, "options", rjson_string(option, NULL)))
    option = option->next;
  rjson_free(known);
  return rjson_string(option, NULL);
}

// Destroys all servers.
static void stop(void) {
  for (int id = 1; id <= ADAPTER_MAX_SERVERS; id++) {
    if (servers[id] != NULL)
      server_destroy(servers[id]);
    servers[id] = NULL;
  }
  memset(is_pending, 0, sizeof is_pending);
}

// Creates the servers, and fills in the response to init or reset.
static void start(const rjson *cluster, rjson *response) {
  const char *missing = missing_option(cluster);
  if (!FILLED_IN) {
    rjson_add_string(response, "refused",
                     "fill in each STUB in raft-adapter/adapter.c, and then set FILLED_IN");
  } else if (missing != NULL) {
    char reason[100];
    snprintf(reason, sizeof reason, "%.60s is not implemented", missing);
    rjson_add_string(response, "refused", reason);
  } else {
    for (int id = 1; id <= adapter_server_count(); id++)
      servers[id] = server_create(id, cluster);
    rjson_add_bool(response, "ready", true);
    rjson_add_words(response, "does", DOES);
    rjson_add_words(response, "options", OPTIONS);
    rjson_add_words(response, "mayDecline", MAY_DECLINE);
    rjson_add_words(response, "can", "crash");
  }
}

// Gives an input other than Restart to a server. Returns false if it is not accepted.
static bool give(int id, const rjson *event) {
  struct server *s = servers[id];
  const char *action = rjson_string(event, "action");
  const rjson *message = rjson_get(event, "message"), *args = rjson_get(event, "args");
  if (strcmp(action, "Timeout") == 0 || strcmp(action, "BecomePreCandidate") == 0) {
    stop_timer(id, ELECTION_TIMER);
    server_timeout(s);
    return true;
  }
  if (strcmp(action, "AppendEntries") == 0 || strcmp(action, "InstallSnapshot") == 0) {
    stop_timer(id, HEARTBEAT_TIMER);
    server_heartbeat(s);
    return true;
  }
  if (strncmp(action, "Handle", strlen("Handle")) == 0)
    return server_receive(s, adapter_id(rjson_string(message, "source")), message);
  if (strcmp(action, "ClientRequest") == 0)
    return server_client_request(s, rjson_string(args, "v"));
  if (strcmp(action, "TakeSnapshot") == 0)
    return server_take_snapshot(s);
  if (strcmp(action, "AddServer") == 0)
    return server_add_server(s, adapter_id(rjson_string(args, "j")));
  if (strcmp(action, "RemoveServer") == 0)
    return server_remove_server(s, adapter_id(rjson_string(args, "j")));
  if (strcmp(action, "ChangeConfiguration") == 0)
    return server_change_configuration(s, rjson_get(args, "newVoters"));
  if (strcmp(action, "AddLearner") != 0 && strcmp(action, "RemoveLearner") != 0)
    adapter_stub(action); // Add a case for each event of your options.
  return false;
}

static void report_timers(int id, rjson *response) {
  rjson *timers = rjson_add_array(response, "timers");
  if (is_pending[id][ELECTION_TIMER])
    rjson_add_string(timers, NULL, "election");
  if (is_pending[id][HEARTBEAT_TIMER])
    rjson_add_string(timers, NULL, "heartbeat");
  rjson_add_bool(response, "electionTimerReset", election_timer_reset);
}

static void report_state_machine(int id, rjson *response) {
  rjson *machine = rjson_new(), *commands = rjson_add_array(machine, "commands");
  server_commands(servers[id], commands);
  rtext digest = {NULL, 0, 0};
  rjson_print(&digest, commands);
  rjson_add_string(response, "digest", digest.data);
  rjson_add_string(response, "executed", rjson_string(commands->last, NULL));
  free(digest.data);
  rjson_free(machine);
}

// Returns a server's state as JSON, which the caller must free.
static char *print_state(int id) {
  rjson *state = rjson_new();
  server_state(servers[id], state);
  rtext text = {NULL, 0, 0};
  rjson_print(&text, state);
  rjson_free(state);
  return text.data;
}

// Fills in the response to an input that was not accepted. That response would hide any effect.
static void decline(int id, const rjson *event, const char *before, rjson *response) {
  bool is_message = rjson_get(event, "message") != NULL;
  const char *effect = adapter_last_effect() != NULL ? adapter_last_effect() : timer_effect;
  char *after = print_state(id);
  if (effect == NULL && strcmp(before, after) != 0)
    effect = "changed its state";
  free(after);
  if (effect != NULL) {
    char text[200];
    snprintf(text, sizeof text,
             "%.40s returned false, but the server %.40s. "
             "Return false only for an input that has no effect.",
             is_message ? "server_receive" : rjson_string(event, "action"), effect);
    adapter_misuse(text);
  }
  if (is_message)
    rjson_add_string(response, "lost", "the server dropped the message");
  else
    rjson_add_string(response, "refused", "the server rejected the request");
}

// Runs one event, and fills in the response.
static void step(const rjson *event, rjson *response) {
  int id = adapter_id(rjson_string(event, "server"));
  bool is_restart = rjson_is(event, "action", "Restart");
  bool crashes = rjson_get(event, "crash") != NULL;
  char *before = print_state(id);
  timer_effect = NULL;
  election_timer_reset = false;
  adapter_crash_after(crashes ? rjson_int(event, "crash") : -1);
  bool is_accepted = is_restart || give(id, event);
  adapter_crash_after(-1);
  if (!is_accepted) {
    decline(id, event, before, response);
    free(before);
    return;
  }
  free(before);
  if (is_restart || crashes) {
    memset(is_pending[id], 0, sizeof is_pending[id]);
    server_restart(servers[id]);
  }
  server_state(servers[id], rjson_add_object(response, "state"));
  report_timers(id, response);
  report_state_machine(id, response);
}

int main(void) { return adapter_serve(start, step, stop); }
