// Converts states and messages to the trace format. A server's address is its ID in the trace.
#include "server.h"

// Converts a term or an index. raft_bootstrap starts a server in term 1 with one entry, while a
// run starts in term 0 with an empty log.
static json_int_t shifted(unsigned long long number) { return number > 0 ? number - 1 : 0; }

static json_t *servers_json(const struct raft_configuration *configuration, int role) {
  json_t *names = json_array();
  for (unsigned k = 0; k < configuration->n; k++)
    if (configuration->servers[k].role == role)
      json_array_append_new(names, json_string(configuration->servers[k].address));
  return names;
}

// Converts a configuration. Stand-by servers are learners, and spare servers are not members.
static json_t *configuration_json(const struct raft_configuration *configuration) {
  return json_pack("{so s[] so}", "voters", servers_json(configuration, RAFT_VOTER), "newVoters",
                   "learners", servers_json(configuration, RAFT_STANDBY));
}

// Converts an entry. A barrier stands for a command, whose value it does not store.
static json_t *entry_json(const struct raft_entry *entry) {
  if (entry->type == RAFT_BARRIER)
    return json_pack("{sI}", "term", shifted(entry->term));
  if (entry->type == RAFT_COMMAND)
    return json_pack("{sI ss}", "term", shifted(entry->term), "value", entry->buf.base);
  struct raft_configuration configuration = decode_configuration(&entry->buf);
  return json_pack("{sI so}", "term", shifted(entry->term), "configuration",
                   configuration_json(&configuration));
}

static json_t *snapshot_json(raft_index index, raft_term term,
                             const struct raft_configuration *configuration) {
  return json_pack("{sI sI so}", "lastIncludedIndex", shifted(index), "lastIncludedTerm",
                   shifted(term), "configuration", configuration_json(configuration));
}

static const char *role_of(const struct raft *r) {
  if (r->state == RAFT_CANDIDATE)
    return r->candidate_state.in_pre_vote ? "PreCandidate" : "Candidate";
  return r->state == RAFT_LEADER ? "Leader" : "Follower";
}

// Returns the address of a server, or NULL for ID 0.
static const char *name_of(raft_id id) { return id == 0 ? NULL : servers[id - 1].name; }

// Converts a leader's variables. The library tracks only the servers in its configuration, while
// the specification tracks all of them.
static json_t *leader_json(const struct raft *r) {
  json_t *next = json_object(), *match = json_object();
  for (unsigned k = 0; k < r->configuration.n; k++) {
    const struct raft_progress *progress = &r->leader_state.progress[k];
    raft_id id = r->configuration.servers[k].id;
    if (id == r->id || servers[id - 1].was_absent)
      continue;
    json_object_set_new(next, name_of(id), json_integer(shifted(progress->next_index - 1) + 1));
    json_object_set_new(match, name_of(id), json_integer(shifted(progress->match_index)));
  }
  return json_pack("{so so ss?}", "nextIndex", next, "matchIndex", match, "transferTarget",
                   name_of(r->transfer == NULL ? 0 : r->transfer->id));
}

json_t *state_json(struct server *s) {
  struct raft *r = &s->raft;
  const struct raft_snapshot *snapshot = s->disk.snapshot;
  json_t *log = json_array();
  for (raft_index k = (snapshot == NULL ? 1 : snapshot->index) + 1; k <= raft_last_index(r); k++)
    json_array_append_new(log, entry_json(entry_at(r, k)));
  json_t *state =
      json_pack("{ss sI ss? so sI sI}", "role", role_of(r), "currentTerm", shifted(r->current_term),
                "votedFor", name_of(r->voted_for), "log", log, "commitIndex",
                shifted(r->commit_index), "lastApplied", shifted(r->last_applied));
  // A follower starts to use a configuration only when its entry has been written.
  if (s->disk_queue == NULL || r->state == RAFT_LEADER)
    json_object_set_new(state, "configuration", configuration_json(&r->configuration));
  if (snapshot != NULL)
    json_object_set_new(state, "snapshot",
                        snapshot_json(snapshot->index, snapshot->term, &snapshot->configuration));
  if (s->slow_disk)
    json_object_set_new(state, "durableIndex", json_integer(shifted(r->last_stored)));
  if (r->state == RAFT_LEADER)
    json_object_update_new(state, leader_json(r));
  return state;
}

static json_t *header_json(const struct raft_message *m, const char *type, raft_term term,
                           json_t *fields) {
  json_t *json =
      json_pack("{ss ss sI}", "type", type, "dest", m->server_address, "term", shifted(term));
  json_object_update_new(json, fields);
  return json;
}

static json_t *append_json(const struct raft_append_entries *m) {
  json_t *entries = json_array();
  bool has_bootstrap_entry = m->prev_log_index == 0;
  for (unsigned k = has_bootstrap_entry; k < m->n_entries; k++)
    json_array_append_new(entries, entry_json(&m->entries[k]));
  return json_pack("{sI sI so sI}", "prevLogIndex", shifted(m->prev_log_index), "prevLogTerm",
                   shifted(m->prev_log_term), "entries", entries, "leaderCommit",
                   shifted(m->leader_commit));
}

json_t *message_json(const struct raft_message *m) {
  switch (m->type) {
  case RAFT_IO_REQUEST_VOTE: {
    const struct raft_request_vote *body = &m->request_vote;
    json_t *fields = json_pack("{sI sI}", "lastLogIndex", shifted(body->last_log_index),
                               "lastLogTerm", shifted(body->last_log_term));
    if (body->pre_vote)
      return header_json(m, "PreVoteRequest", body->term, fields);
    json_object_set_new(fields, "leadershipTransfer", json_boolean(body->disrupt_leader));
    return header_json(m, "RequestVoteRequest", body->term, fields);
  }
  case RAFT_IO_REQUEST_VOTE_RESULT: {
    const struct raft_request_vote_result *body = &m->request_vote_result;
    bool is_pre_vote = body->pre_vote == raft_tribool_true;
    return header_json(m, is_pre_vote ? "PreVoteResponse" : "RequestVoteResponse", body->term,
                       json_pack("{sb}", "voteGranted", body->vote_granted));
  }
  case RAFT_IO_APPEND_ENTRIES:
    return header_json(m, "AppendEntriesRequest", m->append_entries.term,
                       append_json(&m->append_entries));
  case RAFT_IO_APPEND_ENTRIES_RESULT: {
    const struct raft_append_entries_result *body = &m->append_entries_result;
    bool success = body->rejected == 0;
    return header_json(m, "AppendEntriesResponse", body->term,
                       json_pack("{sb sI}", "success", success, "matchIndex",
                                 shifted(success ? body->last_log_index : 0)));
  }
  case RAFT_IO_INSTALL_SNAPSHOT: {
    const struct raft_install_snapshot *body = &m->install_snapshot;
    json_t *fields = snapshot_json(body->last_index, body->last_term, &body->conf);
    json_object_set_new(fields, "done", json_true());
    return header_json(m, "InstallSnapshotRequest", body->term, fields);
  }
  default:
    return header_json(m, "TimeoutNowRequest", m->timeout_now.term, json_object());
  }
}
