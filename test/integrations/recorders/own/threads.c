// The C version of threads.py.
#include "raft_trace.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int next_number;

static void *work(void *trace) {
  for (int k = 0; k < 2000; k++) {
    rjson *line = rjson_new();
    pthread_mutex_lock(&lock);
    rjson_add_int(line, "note", next_number++);
    raft_trace_record(trace, line);
    pthread_mutex_unlock(&lock);
    raft_trace_flush(trace);
  }
  return NULL;
}

int main(void) {
  const char *server = "s1";
  raft_trace *trace = raft_trace_open(server, &server, 1, NULL);
  pthread_t threads[4];
  for (int k = 0; k < 4; k++)
    pthread_create(&threads[k], NULL, work, trace);
  for (int k = 0; k < 4; k++)
    pthread_join(threads[k], NULL);
  raft_trace_close(trace);
  return 0;
}
