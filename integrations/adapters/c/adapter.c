// Connects your Raft implementation to `raft-conformance fuzz`. This file is valid C and C++.
//
// Fill in each STUB, and then set FILLED_IN. Each function must finish its work before it returns,
// without real timers or a real network. protocol.h describes the helper functions, and
// docs/reference/adapter-protocol.md in raft-conformance defines the states and messages.
#include "protocol.h"

static const bool FILLED_IN = false;
// The options that your Raft uses, such as "LeaderNoOp PreVote".
static const char OPTIONS[] = "";
// The actions that a server takes on its own, in the same step as the input that enables them.
static const char DOES[] =
    "UpdateTerm BecomeLeader AdvanceCommitIndex ApplyEntry RequestVote AppendEntries";

// One of your servers, and the storage that survives its restarts.
struct server {
  int id;
};

// Returns a new follower with empty storage. The IDs go from 1 to adapter_server_count().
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
// is freed after the step, so use adapter_copy if your Raft does not copy it.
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

// The rest of this file handles the requests. Basic Raft needs no changes here.

static struct server *servers[ADAPTER_MAX_SERVERS + 1]; // Indexed by ID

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
  }
}

// Gives one input to one server, and fills in the response.
static void step(const rjson *event, rjson *response) {
  struct server *s = servers[adapter_id(rjson_string(event, "server"))];
  const char *action = rjson_string(event, "action");
  const rjson *message = rjson_get(event, "message"), *args = rjson_get(event, "args");
  if (strncmp(action, "Handle", strlen("Handle")) == 0) {
    if (!server_receive(s, adapter_id(rjson_string(message, "source")), message)) {
      rjson_add_string(response, "lost", "the server dropped the message");
      return;
    }
  } else if (strcmp(action, "ClientRequest") == 0) {
    if (!server_client_request(s, rjson_string(args, "v"))) {
      rjson_add_string(response, "refused", "the server rejected the command");
      return;
    }
  } else if (strcmp(action, "Timeout") == 0 || strcmp(action, "BecomePreCandidate") == 0) {
    server_timeout(s);
  } else if (strcmp(action, "AppendEntries") == 0) {
    server_heartbeat(s);
  } else if (strcmp(action, "Restart") == 0) {
    server_restart(s);
  } else {
    adapter_stub(action); // Add a case for each event of your options.
  }
  server_state(s, rjson_add_object(response, "state"));
}

int main(void) { return adapter_serve(start, step, stop); }
