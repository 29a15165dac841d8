// Writes one Raft server's trace for `raft-conformance check`. See docs/check/instrument.md.
//
// Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each server
// writes its own trace file in that directory. The recorder aborts if it cannot write the trace,
// because a gap in the trace would look like a bug in the server.
//
// This header needs C99 or C++11, and a POSIX system. Any number of source files can include it.
#ifndef RAFT_TRACE_H
#define RAFT_TRACE_H

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// With a flag such as -std=c99, the system headers hide these two POSIX functions.
#if defined(__STRICT_ANSI__) && !defined(__cplusplus)
int ftruncate(int file, off_t length);
int setenv(const char *name, const char *value, int overwrite);
#endif

// Internal helpers

// Prints `subject` and the description of errno, and aborts, unless `ok` is true.
static inline void raft_trace_require(bool ok, const char *subject) {
  if (ok)
    return;
  fprintf(stderr, "raft_trace.h: %s: %s\n", subject, strerror(errno));
  abort();
}

static inline void *raft_trace_allocate(size_t size) {
  void *memory = calloc(1, size);
  raft_trace_require(memory != NULL, "calloc");
  return memory;
}

// A growable string. `data` is NULL until the first append, and then ends with a null byte.
typedef struct rtext {
  char *data;
  size_t size, capacity;
} rtext;

static inline void rtext_append(rtext *text, const char *data, size_t size) {
  if (text->capacity - text->size <= size) {
    text->capacity = 2 * (text->size + size) + 1;
    text->data = (char *)realloc(text->data, text->capacity);
    raft_trace_require(text->data != NULL, "realloc");
  }
  if (size > 0)
    memcpy(text->data + text->size, data, size);
  text->size += size;
  text->data[text->size] = '\0';
}

static inline void rtext_put(rtext *text, const char *string) {
  rtext_append(text, string, strlen(string));
}

// Writes the whole text to a file descriptor, and empties the text.
static inline void rtext_drain(rtext *text, int file, const char *file_name) {
  for (size_t done = 0; done < text->size;) {
    ssize_t written = write(file, text->data + done, text->size - done);
    raft_trace_require(written >= 0 || errno == EINTR, file_name);
    done += written < 0 ? 0 : (size_t)written;
  }
  text->size = 0;
}

// Returns the length of the UTF-8 character at the start of `bytes`, or 0 if it is malformed.
static inline size_t rtext_character_length(const unsigned char *bytes, size_t available) {
  unsigned lead = bytes[0];
  size_t length = lead < 0x80 ? 1 : lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  if (lead > 0xf4 || length > available)
    return 0;
  // The range of the second byte excludes overlong forms, surrogates and values above U+10FFFF.
  unsigned low = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
  unsigned high = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf;
  for (size_t k = 1; k < length; k++, low = 0x80, high = 0xbf)
    if (bytes[k] < low || bytes[k] > high)
      return 0;
  return length;
}

// Appends a JSON string. A byte that is not valid UTF-8 becomes an escape from \udc80 to \udcff,
// which no character uses, so different bytes always give different strings.
static inline void rtext_quote(rtext *text, const char *data, size_t size) {
  const unsigned char *bytes = (const unsigned char *)data;
  rtext_put(text, "\"");
  for (size_t k = 0; k < size;) {
    size_t length = rtext_character_length(bytes + k, size - k);
    if (length == 0 || bytes[k] < ' ' || bytes[k] == '"' || bytes[k] == '\\') {
      char escape[8];
      snprintf(escape, sizeof escape, "\\u%s%02x", length == 0 ? "dc" : "00", bytes[k++]);
      rtext_put(text, escape);
    } else {
      rtext_append(text, data + k, length);
      k += length;
    }
  }
  rtext_put(text, "\"");
}

// JSON values
//
// Create an object with rjson_new. Each rjson_add function appends a value to an object under
// `key`, or to an array if `key` is NULL. It copies its arguments, and the parent owns the value.

typedef enum rjson_kind { RJSON_RAW, RJSON_STRING, RJSON_ARRAY, RJSON_OBJECT } rjson_kind;

typedef struct rjson {
  rjson_kind kind;
  rtext key;
  rtext text;                 // The bytes of a string, or JSON text such as 12, true or null
  struct rjson *first, *last; // The children of an array or an object
  struct rjson *next;         // The next child of the same parent
} rjson;

// Returns an empty object, which the caller owns.
static inline rjson *rjson_new(void) {
  rjson *object = (rjson *)raft_trace_allocate(sizeof *object);
  object->kind = RJSON_OBJECT;
  return object;
}

// Frees a result of rjson_new and everything in it. Does nothing for NULL.
static inline void rjson_free(rjson *value) {
  while (value != NULL) {
    rjson *next = value->next;
    rjson_free(value->first);
    free(value->key.data);
    free(value->text.data);
    free(value);
    value = next;
  }
}

static inline rjson *rjson_add(rjson *parent, const char *key, rjson_kind kind) {
  rjson *child = rjson_new();
  child->kind = kind;
  if (key != NULL)
    rtext_put(&child->key, key);
  *(parent->last == NULL ? &parent->first : &parent->last->next) = child;
  return parent->last = child;
}

// Adds an empty object, and returns it.
static inline rjson *rjson_add_object(rjson *parent, const char *key) {
  return rjson_add(parent, key, RJSON_OBJECT);
}

// Adds an empty array, and returns it.
static inline rjson *rjson_add_array(rjson *parent, const char *key) {
  return rjson_add(parent, key, RJSON_ARRAY);
}

// Adds a value that is already encoded as one line of JSON, for example by another library.
static inline void rjson_add_raw(rjson *parent, const char *key, const char *json) {
  rtext_put(&rjson_add(parent, key, RJSON_RAW)->text, json);
}

static inline void rjson_add_bool(rjson *parent, const char *key, bool value) {
  rjson_add_raw(parent, key, value ? "true" : "false");
}

static inline void rjson_add_int(rjson *parent, const char *key, long long value) {
  char digits[24];
  snprintf(digits, sizeof digits, "%lld", value);
  rjson_add_raw(parent, key, digits);
}

static inline void rjson_add_uint(rjson *parent, const char *key, unsigned long long value) {
  char digits[24];
  snprintf(digits, sizeof digits, "%llu", value);
  rjson_add_raw(parent, key, digits);
}

// Adds any `size` bytes as a string.
static inline void rjson_add_bytes(rjson *parent, const char *key, const void *data, size_t size) {
  rtext_append(&rjson_add(parent, key, RJSON_STRING)->text, (const char *)data, size);
}

// Adds a null-terminated string, or null if `value` is NULL.
static inline void rjson_add_string(rjson *parent, const char *key, const char *value) {
  if (value == NULL)
    rjson_add_raw(parent, key, "null");
  else
    rjson_add_bytes(parent, key, value, strlen(value));
}

// Replaces the key of the value that was added last with any `size` bytes. Use it for a binary key,
// which the other functions would cut off at its first null byte.
static inline void rjson_set_last_key(rjson *parent, const void *data, size_t size) {
  parent->last->key.size = 0;
  rtext_append(&parent->last->key, (const char *)data, size);
}

// Adds an array of the words in a list such as "steps received".
static inline void rjson_add_words(rjson *parent, const char *key, const char *words) {
  rjson *array = rjson_add_array(parent, key);
  for (size_t size; *(words += strspn(words, " ")) != '\0'; words += size) {
    size = strcspn(words, " ");
    rjson_add_bytes(array, NULL, words, size);
  }
}

static inline void rjson_add_all(rjson *parent, const rjson *source);

// Adds a copy of `value`, unless it is NULL. To log a deletion, pass NULL to rjson_add_string.
static inline void rjson_add_copy(rjson *parent, const char *key, const rjson *value) {
  if (value == NULL)
    return;
  rjson *copy = rjson_add(parent, key, value->kind);
  rtext_append(&copy->text, value->text.data, value->text.size);
  rjson_add_all(copy, value);
}

// Adds a copy of each child of `source`, which may be NULL.
static inline void rjson_add_all(rjson *parent, const rjson *source) {
  for (const rjson *child = source ? source->first : NULL; child != NULL; child = child->next) {
    rjson_add_copy(parent, NULL, child);
    rjson_set_last_key(parent, child->key.data, child->key.size);
  }
}

// Appends a value to `out` as JSON, without any whitespace.
static inline void rjson_print(rtext *out, const rjson *value) {
  if (value->kind == RJSON_RAW) {
    rtext_put(out, value->text.data);
  } else if (value->kind == RJSON_STRING) {
    rtext_quote(out, value->text.data, value->text.size);
  } else {
    bool is_object = value->kind == RJSON_OBJECT;
    rtext_put(out, is_object ? "{" : "[");
    for (const rjson *child = value->first; child != NULL; child = child->next) {
      if (is_object) {
        rtext_quote(out, child->key.data, child->key.size);
        rtext_put(out, ":");
      }
      rjson_print(out, child);
      rtext_put(out, child->next == NULL ? "" : ",");
    }
    rtext_put(out, is_object ? "}" : "]");
  }
}

// The recorder

// Writes one server's trace file. NULL is a recorder that does nothing, so test the pointer before
// building an expensive line.
//
// Any thread may record and flush. Record while holding the lock that guards the server's state, so
// that the lines are in the same order as the steps.
typedef struct raft_trace {
  int file;
  bool restarted;
  rtext server, path;
  pthread_mutex_t lock; // Guards `lines` and the writes to `file`
  rtext lines;
} raft_trace;

// Returns the value of an environment variable, or NULL if it is unset or empty.
static inline const char *raft_trace_variable(const char *name) {
  const char *value = getenv(name);
  return value != NULL && *value != '\0' ? value : NULL;
}

// Creates a directory and its parents, and returns the path of `name` in it. Punctuation in the
// name becomes "_". If the name is a server ID, only a colon does, and the rest is percent-encoded
// so that IDs stay distinct. If the directory cannot be created, the caller's use of the path fails.
static inline rtext raft_trace_path(const char *directory, const char *name, bool is_id,
                                    const char *suffix) {
  rtext path = {NULL, 0, 0};
  for (const char *c = directory; *c != '\0'; c++) {
    rtext_append(&path, c, 1);
    if (c[1] == '/' || c[1] == '\0')
      mkdir(path.data, 0777);
  }
  rtext_put(&path, "/");
  for (const char *c = name; *c != '\0'; c++) {
    bool is_letter = (*c >= 'a' && *c <= 'z') || (*c >= 'A' && *c <= 'Z') || (*c & 0x80) != 0;
    char piece[4] = "_";
    if (is_letter || strchr("0123456789.-", *c) != NULL)
      piece[0] = *c;
    else if (is_id && *c != ':')
      snprintf(piece, sizeof piece, "%%%02x", (unsigned char)*c);
    rtext_put(&path, piece);
  }
  rtext_put(&path, suffix);
  return path;
}

// Removes the partial line that a killed server may have left at the end of the file. Returns true
// if any lines remain.
static inline bool raft_trace_resume(int file, const char *path) {
  off_t size = lseek(file, 0, SEEK_END);
  for (char last; size > 0; size--) {
    raft_trace_require(lseek(file, size - 1, SEEK_SET) >= 0 && read(file, &last, 1) == 1, path);
    if (last == '\n')
      break;
  }
  raft_trace_require(ftruncate(file, size) == 0, path);
  return size > 0;
}

static inline int raft_trace_compare(const void *a, const void *b) {
  return strcmp(*(const char *const *)a, *(const char *const *)b);
}

// Buffers a line that has the fields of `line` and then those of `rest`. Frees `line`.
static inline void raft_trace_buffer(raft_trace *trace, rjson *line, const rjson *rest) {
  rjson_add_all(line, rest);
  pthread_mutex_lock(&trace->lock);
  rjson_print(&trace->lines, line);
  rtext_put(&trace->lines, "\n");
  pthread_mutex_unlock(&trace->lock);
  rjson_free(line);
}

// Starts a new run, so that one process can record many tests. Recorders that this process or its
// children open afterward write to a new subdirectory of RAFT_TRACE. Its name ends in the first
// unused number, so the traces of earlier runs are kept.
//
// This function sets an environment variable, so call it before the test starts any threads.
static inline void raft_trace_start_run(const char *name) {
  const char *root = raft_trace_variable("RAFT_TRACE");
  bool is_done = root == NULL;
  for (unsigned n = 1; !is_done; n++) {
    char suffix[16];
    snprintf(suffix, sizeof suffix, "-%u", n);
    rtext run = raft_trace_path(root, name, false, suffix);
    is_done = mkdir(run.data, 0777) == 0;
    raft_trace_require(is_done ? setenv("RAFT_TRACE_RUN", run.data, 1) == 0 : errno == EEXIST,
                       run.data);
    free(run.data);
  }
}

// Buffers the trace line for one step until raft_trace_flush is called. Frees `line`.
static inline void raft_trace_record(raft_trace *trace, rjson *line) {
  if (trace != NULL) {
    rjson *start = rjson_new();
    rjson_add_string(start, "server", trace->server.data);
    raft_trace_buffer(trace, start, line);
  }
  rjson_free(line);
}

// Writes the buffered lines to the trace file. Call this after persisting the server's state and
// before sending any messages.
static inline void raft_trace_flush(raft_trace *trace) {
  if (trace == NULL)
    return;
  pthread_mutex_lock(&trace->lock);
  rtext_drain(&trace->lines, trace->file, trace->path.data);
  pthread_mutex_unlock(&trace->lock);
}

static inline void raft_trace_write_header(raft_trace *trace, const char *const *servers,
                                           size_t count, const rjson *header) {
  const char **sorted = (const char **)raft_trace_allocate(count * sizeof *sorted);
  memcpy(sorted, servers, count * sizeof *sorted);
  qsort(sorted, count, sizeof *sorted, raft_trace_compare);
  rjson *start = rjson_new();
  rjson_add_string(start, "format", "raft-trace");
  rjson_add_int(start, "version", 1);
  rjson *names = rjson_add_array(start, "servers");
  for (size_t k = 0; k < count; k++)
    rjson_add_string(names, NULL, sorted[k]);
  free(sorted);
  raft_trace_buffer(trace, start, header);
  raft_trace_flush(trace);
}

// Creates a server's trace file, or reopens it for appending after a restart. Returns NULL if
// RAFT_TRACE is not set.
//
// `servers` must list the `count` servers in the run, including those that join later. `header` is
// NULL or has additional header fields, which must be identical on every server. Frees `header`.
static inline raft_trace *raft_trace_open(const char *server, const char *const *servers,
                                          size_t count, rjson *header) {
  const char *root = raft_trace_variable("RAFT_TRACE");
  const char *run = raft_trace_variable("RAFT_TRACE_RUN");
  raft_trace *trace = NULL;
  if (root != NULL) {
    trace = (raft_trace *)raft_trace_allocate(sizeof *trace);
    pthread_mutex_init(&trace->lock, NULL);
    rtext_put(&trace->server, server);
    trace->path = raft_trace_path(run != NULL ? run : root, server, true, ".ndjson");
    trace->file = open(trace->path.data, O_RDWR | O_CREAT | O_APPEND, 0666);
    raft_trace_require(trace->file >= 0, trace->path.data);
    trace->restarted = raft_trace_resume(trace->file, trace->path.data);
    if (!trace->restarted)
      raft_trace_write_header(trace, servers, count, header);
  }
  rjson_free(header);
  return trace;
}

// Returns true if the server has already run in this trace. If so, the caller must record a line
// with the Restart action first.
static inline bool raft_trace_restarted(const raft_trace *trace) {
  return trace != NULL && trace->restarted;
}

// Closes the trace file and frees the recorder, which no thread may use afterward. Unflushed lines
// are discarded, as in a crash.
static inline void raft_trace_close(raft_trace *trace) {
  if (trace == NULL)
    return;
  close(trace->file);
  pthread_mutex_destroy(&trace->lock);
  free(trace->server.data);
  free(trace->path.data);
  free(trace->lines.data);
  free(trace);
}

#endif
