// Converts states and messages to the trace format, and records each server's trace.
#include <glob.h>

#include "server.h"

static raft_trace *traces[ADAPTER_MAX_SERVERS]; // The server with ID k is at index k - 1.

// Adds a term or an index. raft_bootstrap starts a server in term 1 with one entry, while a run
// starts in term 0 with an empty log.
static void add_shifted(rjson *json, const char *key, unsigned long long number) {
  rjson_add_int(json, key, number > 0 ? number - 1 : 0);
}

static void add_servers(rjson *json, const char *key, const struct raft_configuration *members,
                        int role) {
  rjson *names = rjson_add_array(json, key);
  for (unsigned k = 0; k < members->n; k++)
    if (members->servers[k].role == role)
      rjson_add_string(names, NULL, members->servers[k].address);
}

// Adds a configuration. Stand-by servers are learners, and spare servers are not members.
static void add_configuration(rjson *parent, const struct raft_configuration *configuration) {
  rjson *json = rjson_add_object(parent, "configuration");
  add_servers(json, "voters", configuration, RAFT_VOTER);
  rjson_add_array(json, "newVoters");
  add_servers(json, "learners", configuration, RAFT_STANDBY);
}

// Adds an entry to an array. A barrier stands for a command, whose value it does not store.
static void add_entry(rjson *entries, const struct raft_entry *entry) {
  rjson *json = rjson_add_object(entries, NULL);
  add_shifted(json, "term", entry->term);
  if (entry->type == RAFT_COMMAND)
    rjson_add_string(json, "value", entry->buf.base);
  if (entry->type == RAFT_CHANGE) {
    struct raft_configuration configuration = decode_configuration(&entry->buf);
    add_configuration(json, &configuration);
  }
}

static void add_snapshot(rjson *json, raft_index index, raft_term term,
                         const struct raft_configuration *configuration) {
  add_shifted(json, "lastIncludedIndex", index);
  add_shifted(json, "lastIncludedTerm", term);
  add_configuration(json, configuration);
}

static const char *role_of(const struct raft *r) {
  if (r->state == RAFT_CANDIDATE)
    return r->candidate_state.in_pre_vote ? "PreCandidate" : "Candidate";
  return r->state == RAFT_LEADER ? "Leader" : "Follower";
}

// Adds a leader's variables. The library tracks only the servers in its configuration, while the
// specification tracks all of them.
static void add_leader_state(rjson *state, const struct raft *r) {
  rjson *next = rjson_add_object(state, "nextIndex");
  rjson *match = rjson_add_object(state, "matchIndex");
  for (unsigned k = 0; k < r->configuration.n; k++) {
    const struct raft_progress *progress = &r->leader_state.progress[k];
    raft_id id = r->configuration.servers[k].id;
    if (id == r->id || servers[id - 1].was_absent)
      continue;
    rjson_add_int(next, adapter_name(id), progress->next_index > 1 ? progress->next_index - 1 : 1);
    add_shifted(match, adapter_name(id), progress->match_index);
  }
  rjson_add_string(state, "transferTarget", adapter_name(r->transfer ? r->transfer->id : 0));
}

rjson *state_json(struct server *s) {
  struct raft *r = &s->raft;
  const struct raft_snapshot *snapshot = s->disk.snapshot;
  rjson *state = rjson_new();
  rjson_add_string(state, "role", role_of(r));
  add_shifted(state, "currentTerm", r->current_term);
  rjson_add_string(state, "votedFor", adapter_name(r->voted_for));
  rjson *log = rjson_add_array(state, "log");
  for (raft_index k = (snapshot == NULL ? 1 : snapshot->index) + 1; k <= raft_last_index(r); k++)
    add_entry(log, entry_at(r, k));
  add_shifted(state, "commitIndex", r->commit_index);
  add_shifted(state, "lastApplied", r->last_applied);
  // A follower starts to use a configuration only when its entry has been written.
  if (s->disk_queue == NULL || r->state == RAFT_LEADER)
    add_configuration(state, &r->configuration);
  if (snapshot != NULL)
    add_snapshot(rjson_add_object(state, "snapshot"), snapshot->index, snapshot->term,
                 &snapshot->configuration);
  else
    rjson_add_int(rjson_add_object(state, "snapshot"), "lastIncludedIndex", 0);
  if (s->slow_disk)
    add_shifted(state, "durableIndex", r->last_stored);
  if (r->state == RAFT_LEADER)
    add_leader_state(state, r);
  return state;
}

// Reports a message with the fields that all types have, and returns it.
static rjson *report(const struct server *s, const struct raft_message *m, const char *type,
                     raft_term term) {
  return adapter_send(type, s->id, m->server_id, term - 1);
}

static void add_append(rjson *json, const struct raft_append_entries *body) {
  add_shifted(json, "prevLogIndex", body->prev_log_index);
  add_shifted(json, "prevLogTerm", body->prev_log_term);
  rjson *entries = rjson_add_array(json, "entries");
  bool has_bootstrap_entry = body->prev_log_index == 0;
  for (unsigned k = has_bootstrap_entry; k < body->n_entries; k++)
    add_entry(entries, &body->entries[k]);
  add_shifted(json, "leaderCommit", body->leader_commit);
}

static rjson *report_message(const struct server *s, const struct raft_message *m) {
  rjson *json;
  switch (m->type) {
  case RAFT_IO_REQUEST_VOTE: {
    const struct raft_request_vote *body = &m->request_vote;
    json = report(s, m, body->pre_vote ? "PreVoteRequest" : "RequestVoteRequest", body->term);
    add_shifted(json, "lastLogIndex", body->last_log_index);
    add_shifted(json, "lastLogTerm", body->last_log_term);
    if (!body->pre_vote)
      rjson_add_bool(json, "leadershipTransfer", body->disrupt_leader);
    return json;
  }
  case RAFT_IO_REQUEST_VOTE_RESULT: {
    const struct raft_request_vote_result *body = &m->request_vote_result;
    bool is_pre_vote = body->pre_vote == raft_tribool_true;
    json = report(s, m, is_pre_vote ? "PreVoteResponse" : "RequestVoteResponse", body->term);
    rjson_add_bool(json, "voteGranted", body->vote_granted);
    return json;
  }
  case RAFT_IO_APPEND_ENTRIES:
    json = report(s, m, "AppendEntriesRequest", m->append_entries.term);
    add_append(json, &m->append_entries);
    return json;
  case RAFT_IO_APPEND_ENTRIES_RESULT: {
    const struct raft_append_entries_result *body = &m->append_entries_result;
    json = report(s, m, "AppendEntriesResponse", body->term);
    rjson_add_bool(json, "success", body->rejected == 0);
    add_shifted(json, "matchIndex", body->rejected == 0 ? body->last_log_index : 0);
    return json;
  }
  case RAFT_IO_INSTALL_SNAPSHOT: {
    const struct raft_install_snapshot *body = &m->install_snapshot;
    json = report(s, m, "InstallSnapshotRequest", body->term);
    add_snapshot(json, body->last_index, body->last_term, &body->conf);
    rjson_add_bool(json, "done", true);
    return json;
  }
  default:
    return report(s, m, "TimeoutNowRequest", m->timeout_now.term);
  }
}

void open_traces(const rjson *header) {
  if (getenv("RAFT_TRACE") == NULL)
    return;
  rtext pattern = {0};
  rtext_put(&pattern, getenv("RAFT_TRACE"));
  rtext_put(&pattern, "/s*.ndjson");
  glob_t old = {0};
  glob(pattern.data, 0, NULL, &old);
  for (size_t k = 0; k < old.gl_pathc; k++)
    unlink(old.gl_pathv[k]);
  globfree(&old);
  free(pattern.data);

  const char *names[ADAPTER_MAX_SERVERS];
  int count = adapter_server_count();
  for (int k = 0; k < count; k++)
    names[k] = servers[k].name;
  for (int k = 0; k < count; k++) {
    rjson *copy = rjson_new();
    rjson_add_all(copy, header);
    raft_trace_close(traces[k]);
    traces[k] = raft_trace_open(names[k], names, count, copy);
  }
}

// Returns a trace line with the input of an event.
static rjson *line_for(const struct raft *r, const rjson *event) {
  rjson *line = rjson_new();
  // A promotion that waits for its server to catch up has not changed the membership yet.
  if (rjson_is(event, "action", "AddServer") && r->state == RAFT_LEADER &&
      r->leader_state.promotee_id != 0)
    return line;
  const char *action = rjson_string(event, "action");
  // A heartbeat timeout can send either kind of request, so its action is left out.
  if (strcmp(action, "AppendEntries") != 0 && strcmp(action, "InstallSnapshot") != 0)
    rjson_add_string(line, "action", action);
  rjson_add_copy(line, "args", rjson_get(event, "args"));
  const rjson *received = rjson_get(event, "message");
  if (received != NULL) {
    rjson *message = rjson_add_object(line, "message");
    for (const rjson *field = received->first; field != NULL; field = field->next)
      if (field != rjson_get(received, "note"))
        rjson_add_copy(message, field->key.data, field);
  }
  return line;
}

void report_step(const struct server *s, const rjson *event, const rjson *state) {
  raft_trace *trace = traces[s->id - 1];
  rjson *line = line_for(&s->raft, event), *sent = rjson_add_array(line, "sent");
  for (size_t k = 0; k < s->sent; k++) {
    struct raft_message message = s->outbox[k];
    rjson *json = report_message(s, &message);
    rjson_add_copy(sent, NULL, json);
    message.server_id = s->id;
    message.server_address = s->name;
    adapter_attach(json, &message, sizeof message);
  }
  if (rjson_get(event, "crash") != NULL) {
    rjson_add_bool(line, "interrupted", true);
    raft_trace_record(trace, line);
    line = rjson_new();
    rjson_add_string(line, "action", "Restart");
    rjson_add_bool(line, "interrupted", true);
  }
  rjson_add_copy(line, "state", state);
  raft_trace_record(trace, line);
  raft_trace_flush(trace);
}
