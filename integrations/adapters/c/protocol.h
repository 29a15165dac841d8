// Reads the requests of `raft-conformance fuzz`, and writes the responses. raft_trace.h has the
// functions that build JSON values, such as rjson_add_int.
#ifndef RAFT_ADAPTER_PROTOCOL_H
#define RAFT_ADAPTER_PROTOCOL_H

#include "raft_trace.h"

#ifdef __cplusplus
extern "C" {
#endif

// Reading JSON
//
// These functions read the field `key` of `value`, or `value` itself if `key` is NULL. If `value`
// is NULL, or the field is absent or has another type, they return NULL, 0 or false.

const rjson *rjson_get(const rjson *value, const char *key);
const char *rjson_string(const rjson *value, const char *key);
long long rjson_int(const rjson *value, const char *key);
bool rjson_bool(const rjson *value, const char *key);
// Returns true if the field is the string `expected`.
bool rjson_is(const rjson *value, const char *key, const char *expected);
// Returns the first element of an array. Each element points to the `next` one.
const rjson *rjson_first(const rjson *value, const char *key);
// Returns the number of elements in an array.
size_t rjson_count(const rjson *value, const char *key);
// Returns true if an array contains the string `expected`.
bool rjson_contains(const rjson *value, const char *key, const char *expected);

// Server IDs
//
// The protocol has names such as "s1". A server's ID is its position in the cluster, from 1.

enum { ADAPTER_MAX_SERVERS = 64 };

int adapter_server_count(void);
// Returns the ID of a server, or 0 if `name` is NULL or unknown.
int adapter_id(const char *name);
// Returns the name of a server, or NULL if `id` is 0 or negative. Aborts if `id` is too large.
const char *adapter_name(long long id);

// Messages
//
// Any thread may call these functions during a step.

// Reports that a server sent a message. Returns the message, so that you can add its other fields.
rjson *adapter_send(const char *type, long long source, long long dest, long long term);
// Stores a copy of your own form of a message, such as a struct or its encoding, as its `note`.
void adapter_attach(rjson *message, const void *data, size_t size);
// Returns the data that was attached to a delivered message, and sets `*size` unless it is NULL. A
// message can be delivered more than once, so do not change or free the data.
const void *adapter_attached(const rjson *message, size_t *size);
// Returns a copy that lasts as long as the cluster, for example of the entries in a message.
void *adapter_copy(const void *data, size_t size);

// Results
//
// Any thread may call this function during a step.

// Reports that a client is told that its command is committed, or that the entry which this server
// appended for it never will be.
void adapter_report_result(const char *command, bool succeeded);
// Reports a success along with the client's value. A command must return the one that was executed
// before it, or NULL.
void adapter_report_value(const char *command, const char *value);
// Reports that a client is told that the outcome is unknown. If your servers answer every client,
// add "answers" to "can" in start.
void adapter_report_unknown(const char *command);

// Crashes
//
// Any thread may call these functions during a step.

// Returns false if the server has crashed earlier in this step. Call it once before each atomic
// write, and skip the write if it returns false. The server still runs to the end of the step, so
// it must read its storage only when it restarts.
bool adapter_may_write(void);
// Discards all writes and sends after the next `count`. A negative count removes the limit.
void adapter_crash_after(long long count);
// Returns the last write, send or result for the current request, in words, or NULL if there was none.
const char *adapter_last_effect(void);

// The main loop

// Adds the fields of the response to a request. Both are freed after the call.
typedef void adapter_handler(const rjson *request, rjson *response);

// Responds to requests until standard input closes, and returns the exit code. Calls `start` with
// the fields of `init`, also for a reset, and `step` with those of `event`. If a response has
// `state`, this function adds `sent` and `results`. Anything else on standard output goes to
// standard error.
//
// Before each `start`, calls `stop` unless it is NULL. The old cluster's IDs are still valid during
// that call, and any messages are discarded.
int adapter_serve(adapter_handler *start, adapter_handler *step, void (*stop)(void));

// Exits after an invalid response, so that `fuzz` blames the adapter and not your Raft.
void adapter_stub(const char *name);
// Exits after telling `fuzz` that the adapter broke a rule of the skeleton.
void adapter_misuse(const char *message);

#ifdef __cplusplus
}
#endif

#endif
