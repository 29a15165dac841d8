// The C version of voter.py. It is also valid C++.
#include <assert.h>
#include <limits.h>
#include <signal.h>

#include "raft_trace.h"

static rjson *object_with(const char *key, const char *value) {
  rjson *object = rjson_new();
  rjson_add_string(object, key, value);
  return object;
}

// Checks that binary keys and values survive the copy that the recorder makes of each line.
static void check_binary_values(void) {
  rjson *writes = rjson_new(), *copy = rjson_new();
  rjson_add_uint(writes, NULL, ULLONG_MAX);
  rjson_set_last_key(writes, "\0\x80", 2);
  rjson_add_bytes(writes, "replaced", "\0\xc3\xa9\xc3\xff", 5);
  rjson_set_last_key(writes, "\0\x81", 2);
  rjson_add_string(writes, "", NULL);
  rjson_add_copy(copy, "writes", writes);
  rtext text = {NULL, 0, 0};
  rjson_print(&text, copy);
  const char *expected = "{\"writes\":{\"\\u0000\\udc80\":18446744073709551615,"
                         "\"\\u0000\\udc81\":\"\\u0000\xc3\xa9\\udcc3\\udcff\",\"\":null}}";
  assert(strcmp(text.data, expected) == 0);
  free(text.data);
  rjson_free(copy);
  rjson_free(writes);
}

int main(int count, char **args) {
  if (count != 3)
    return 2;
  check_binary_values();
  const char *candidate = args[1], *note = args[2], *servers[] = {"s3", "s2", "s1"};

  raft_trace *other = raft_trace_open(candidate, servers, 3, object_with("note", note));
  raft_trace_record(other, object_with("action", "Timeout"));
  raft_trace_flush(other);
  raft_trace_close(other);

  raft_trace *trace = raft_trace_open("s2", servers, 3, NULL);
  if (raft_trace_restarted(trace)) {
    rjson *line = object_with("action", "Restart");
    rjson *state = rjson_add_object(line, "state");
    rjson_add_int(state, "currentTerm", 1);
    rjson_add_string(state, "votedFor", NULL);
    raft_trace_record(trace, line);
  }

  // At the end of each step: persist the state, record, flush, and then send messages.
  rjson *line = object_with("action", "HandleRequestVoteRequest");
  rjson *message = rjson_add_object(line, "message");
  rjson_add_string(message, "type", "RequestVoteRequest");
  rjson_add_string(message, "source", candidate);
  rjson_add_string(message, "dest", "s2");
  rjson_add_int(message, "term", 1);
  rjson_add_string(rjson_add_object(line, "state"), "votedFor", candidate);
  raft_trace_record(trace, line);
  raft_trace_flush(trace);

  raft_trace_record(trace, object_with("note", "lost in the crash"));
  if (trace != NULL && !raft_trace_restarted(trace))
    raise(SIGKILL);
  raft_trace_close(trace);

  for (int k = 0; k < 2; k++) {
    raft_trace_start_run("a test");
    raft_trace_close(raft_trace_open("n:/_1", servers, 3, NULL));
  }
  return 0;
}
