// Implements protocol.h. You should not need to change this file.
#include "protocol.h"

// Parsing JSON
//
// Each function advances `*at` in a null-terminated string, and returns false on a syntax error.

enum { MAX_DEPTH = 100 };

// Skips one character if it is in `set`.
static bool skip_one(const char **at, const char *set) {
  bool is_found = **at != '\0' && strchr(set, **at) != NULL;
  *at += is_found;
  return is_found;
}

// Skips all characters that are in `set`. Returns false if there are none.
static bool skip_all(const char **at, const char *set) {
  size_t count = strspn(*at, set);
  *at += count;
  return count > 0;
}

static bool skip_word(const char **at, const char *word) {
  bool is_found = strncmp(*at, word, strlen(word)) == 0;
  *at += is_found ? strlen(word) : 0;
  return is_found;
}

static void skip_space(const char **at) { skip_all(at, " \t\r\n"); }

static bool skip_token(const char **at, const char *token) {
  skip_space(at);
  return skip_word(at, token);
}

static bool skip_number(const char **at) {
  const char *digits = "0123456789";
  skip_one(at, "-");
  if (!skip_one(at, "0") && !skip_all(at, digits))
    return false;
  if (skip_one(at, ".") && !skip_all(at, digits))
    return false;
  if (!skip_one(at, "eE"))
    return true;
  skip_one(at, "+-");
  return skip_all(at, digits);
}

// Parses an escape such as \u00e9, if its value is between `low` and `high`.
static bool parse_code(const char **at, long low, long high, long *code) {
  const char *end = *at;
  char digits[5] = "";
  if (!skip_word(&end, "\\u"))
    return false;
  for (int k = 0; k < 4; k++) {
    digits[k] = *end;
    if (!skip_one(&end, "0123456789abcdefABCDEF"))
      return false;
  }
  *code = strtol(digits, NULL, 16);
  if (*code < low || *code > high)
    return false;
  *at = end;
  return true;
}

static void append_byte(rtext *text, long value) {
  unsigned char byte = (unsigned char)value;
  rtext_append(text, (const char *)&byte, 1);
}

static void append_utf8(rtext *text, long code) {
  static const int lead[] = {0x00, 0xc0, 0xe0, 0xf0};
  int rest = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
  append_byte(text, lead[rest] | code >> 6 * rest);
  while (rest-- > 0)
    append_byte(text, 0x80 | (code >> 6 * rest & 0x3f));
}

static bool parse_escape(const char **at, rtext *text) {
  const char *letters = "\"\\/bfnrt", *meanings = "\"\\/\b\f\n\r\t";
  long code, second;
  if (parse_code(at, 0xdc80, 0xdcff, &code)) { // A byte that rtext_quote has escaped
    append_byte(text, code - 0xdc00);
  } else if (parse_code(at, 0xd800, 0xdbff, &code)) {
    if (!parse_code(at, 0xdc00, 0xdfff, &second))
      return false;
    append_utf8(text, 0x10000 + (code - 0xd800) * 0x400 + (second - 0xdc00));
  } else if (parse_code(at, 0, 0xd7ff, &code) || parse_code(at, 0xe000, 0xffff, &code)) {
    append_utf8(text, code);
  } else if (skip_one(at, "\\") && skip_one(at, letters)) {
    append_byte(text, meanings[strchr(letters, (*at)[-1]) - letters]);
  } else {
    return false;
  }
  return true;
}

static bool parse_string(const char **at, rtext *text) {
  if (!skip_token(at, "\""))
    return false;
  rtext_put(text, "");
  while (!skip_one(at, "\"")) {
    if ((unsigned char)**at < ' ')
      return false;
    if (**at != '\\')
      rtext_append(text, (*at)++, 1);
    else if (!parse_escape(at, text))
      return false;
  }
  return true;
}

static bool parse_value(const char **at, rjson *value, int depth) {
  skip_space(at);
  const char *start = *at;
  if (*start == '"') {
    value->kind = RJSON_STRING;
    return parse_string(at, &value->text);
  }
  if (!skip_one(at, "[{")) {
    bool is_valid = skip_word(at, "true") || skip_word(at, "false") || skip_word(at, "null") ||
                    skip_number(at);
    value->kind = RJSON_RAW;
    rtext_append(&value->text, start, (size_t)(*at - start));
    return is_valid;
  }
  bool is_object = *start == '{';
  const char *end = is_object ? "}" : "]";
  value->kind = is_object ? RJSON_OBJECT : RJSON_ARRAY;
  if (skip_token(at, end))
    return true;
  do {
    rjson *child = rjson_add_object(value, NULL);
    if (is_object && !(parse_string(at, &child->key) && skip_token(at, ":")))
      return false;
    if (depth == MAX_DEPTH || !parse_value(at, child, depth + 1))
      return false;
  } while (skip_token(at, ","));
  return skip_token(at, end);
}

// Returns the value on a line, or NULL if the line is not valid JSON.
static rjson *parse(const rtext *line) {
  const char *at = line->data;
  rjson *value = rjson_new();
  bool is_valid = parse_value(&at, value, 0);
  skip_space(&at);
  if (is_valid && at == line->data + line->size)
    return value;
  rjson_free(value);
  return NULL;
}

// Reading JSON

static bool has_bytes(const rtext *text, const char *expected) {
  return expected != NULL && text->size == strlen(expected) && strcmp(text->data, expected) == 0;
}

const rjson *rjson_get(const rjson *value, const char *key) {
  if (value == NULL || key == NULL)
    return value;
  const rjson *child = value->kind == RJSON_OBJECT ? value->first : NULL;
  while (child != NULL && !has_bytes(&child->key, key))
    child = child->next;
  return child;
}

static const rjson *field_of_kind(const rjson *value, const char *key, rjson_kind kind) {
  const rjson *field = rjson_get(value, key);
  return field != NULL && field->kind == kind ? field : NULL;
}

const char *rjson_string(const rjson *value, const char *key) {
  const rjson *field = field_of_kind(value, key, RJSON_STRING);
  return field == NULL ? NULL : field->text.data;
}

long long rjson_int(const rjson *value, const char *key) {
  const rjson *field = field_of_kind(value, key, RJSON_RAW);
  return field == NULL ? 0 : strtoll(field->text.data, NULL, 10);
}

bool rjson_bool(const rjson *value, const char *key) {
  const rjson *field = field_of_kind(value, key, RJSON_RAW);
  return field != NULL && has_bytes(&field->text, "true");
}

bool rjson_is(const rjson *value, const char *key, const char *expected) {
  const rjson *field = field_of_kind(value, key, RJSON_STRING);
  return field != NULL && has_bytes(&field->text, expected);
}

const rjson *rjson_first(const rjson *value, const char *key) {
  const rjson *field = field_of_kind(value, key, RJSON_ARRAY);
  return field == NULL ? NULL : field->first;
}

size_t rjson_count(const rjson *value, const char *key) {
  size_t count = 0;
  for (const rjson *element = rjson_first(value, key); element != NULL; element = element->next)
    count++;
  return count;
}

bool rjson_contains(const rjson *value, const char *key, const char *expected) {
  const rjson *element = rjson_first(value, key);
  while (element != NULL && !rjson_is(element, NULL, expected))
    element = element->next;
  return element != NULL;
}

// The protocol

struct cluster {
  rjson *init;
  rtext *copies; // The results of adapter_copy. A message's note is an index in this array.
  size_t copy_count, copy_capacity;
};

static struct cluster current;
static rjson *sent; // The messages of the current step
static rjson *unsent; // The messages after the crash point, which their sender still fills in
static rjson *results; // The results of the current step, or NULL if it has none
static long long effects_left = -1; // The number of writes and sends until a crash, if not negative
static const char *last_effect;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; // Guards these five and the copies
static int responses = STDOUT_FILENO;

int adapter_server_count(void) { return (int)rjson_count(current.init, "servers"); }

int adapter_id(const char *name) {
  const rjson *server = rjson_first(current.init, "servers");
  for (int id = 1; server != NULL; id++, server = server->next)
    if (rjson_is(server, NULL, name))
      return id;
  return 0;
}

const char *adapter_name(long long id) {
  if (id <= 0)
    return NULL;
  const rjson *server = rjson_first(current.init, "servers");
  for (long long k = 1; server != NULL; k++, server = server->next)
    if (k == id)
      return rjson_string(server, NULL);
  fprintf(stderr, "server ID %lld is unknown, expected 1 to %d\n", id, adapter_server_count());
  abort();
}

void adapter_crash_after(long long count) {
  pthread_mutex_lock(&lock);
  effects_left = count;
  pthread_mutex_unlock(&lock);
}

// Counts a write or a send, and returns false if it comes after the crash. The caller holds `lock`.
static bool take_effect(const char *effect) {
  last_effect = effect;
  bool is_up = effects_left != 0;
  if (effects_left > 0)
    effects_left--;
  return is_up;
}

const char *adapter_last_effect(void) {
  pthread_mutex_lock(&lock);
  const char *effect = last_effect;
  pthread_mutex_unlock(&lock);
  return effect;
}

bool adapter_may_write(void) {
  pthread_mutex_lock(&lock);
  bool is_up = take_effect("wrote to storage");
  pthread_mutex_unlock(&lock);
  return is_up;
}

rjson *adapter_send(const char *type, long long source, long long dest, long long term) {
  pthread_mutex_lock(&lock);
  rjson *message = rjson_add_object(take_effect("sent a message") ? sent : unsent, NULL);
  pthread_mutex_unlock(&lock);
  rjson_add_string(message, "type", type);
  rjson_add_string(message, "source", adapter_name(source));
  rjson_add_string(message, "dest", adapter_name(dest));
  rjson_add_int(message, "term", term);
  return message;
}

// Adds a command to the results under `outcome`, along with `*value` unless that pointer is NULL.
static void report(const char *outcome, const char *command, const char *const *value) {
  pthread_mutex_lock(&lock);
  last_effect = "reported a result";
  if (effects_left != 0) {
    if (results == NULL)
      results = rjson_new();
    rjson *list = (rjson *)rjson_get(results, outcome);
    if (list == NULL)
      list = rjson_add_array(results, outcome);
    if (value == NULL) {
      rjson_add_string(list, NULL, command);
    } else {
      rjson *result = rjson_add_object(list, NULL);
      rjson_add_string(result, "command", command);
      rjson_add_string(result, "value", *value);
    }
  }
  pthread_mutex_unlock(&lock);
}

void adapter_report_result(const char *command, bool succeeded) {
  report(succeeded ? "succeeded" : "failed", command, NULL);
}

void adapter_report_value(const char *command, const char *value) {
  report("succeeded", command, &value);
}

void adapter_report_unknown(const char *command) { report("unknown", command, NULL); }

// Adds a copy to the cluster, and sets `*index` to its position.
static void *keep(const void *data, size_t size, size_t *index) {
  rtext copy = {NULL, 0, 0};
  rtext_append(&copy, (const char *)data, size);
  pthread_mutex_lock(&lock);
  if (current.copy_count == current.copy_capacity) {
    current.copy_capacity = 2 * current.copy_capacity + 1;
    current.copies = (rtext *)realloc(current.copies, current.copy_capacity * sizeof copy);
    raft_trace_require(current.copies != NULL, "realloc");
  }
  *index = current.copy_count++;
  current.copies[*index] = copy;
  pthread_mutex_unlock(&lock);
  return copy.data;
}

void *adapter_copy(const void *data, size_t size) {
  size_t index;
  return keep(data, size, &index);
}

void adapter_attach(rjson *message, const void *data, size_t size) {
  size_t index;
  keep(data, size, &index);
  rjson_add_int(message, "note", (long long)index);
}

const void *adapter_attached(const rjson *message, size_t *size) {
  unsigned long long index = (unsigned long long)rjson_int(message, "note");
  rtext copy = {NULL, 0, 0};
  pthread_mutex_lock(&lock);
  if (rjson_get(message, "note") != NULL && index < current.copy_count)
    copy = current.copies[index];
  pthread_mutex_unlock(&lock);
  if (copy.data == NULL)
    adapter_stub("a call to adapter_attach for every message");
  if (size != NULL)
    *size = copy.size;
  return copy.data;
}

static void respond(const rjson *response) {
  rtext line = {NULL, 0, 0};
  rjson_print(&line, response);
  rtext_put(&line, "\n");
  rtext_drain(&line, responses, "standard output");
  free(line.data);
}

void adapter_stub(const char *name) {
  fprintf(stderr, "fill in %s in raft-adapter/adapter.c\n", name);
  rtext line = {NULL, 0, 0};
  rtext_put(&line, "STUB\n");
  rtext_drain(&line, responses, "standard output");
  _exit(2);
}

void adapter_misuse(const char *message) {
  rtext line = {NULL, 0, 0};
  rtext_put(&line, "MISUSE: ");
  rtext_put(&line, message);
  rtext_put(&line, "\n");
  rtext_drain(&line, responses, "standard output");
  _exit(2);
}

// Replaces the cluster. The old one's names and copies last until `stop` has destroyed its servers.
static void replace_cluster(adapter_handler *start, void (*stop)(void), const rjson *init,
                            rjson *response) {
  if (stop != NULL)
    stop();
  struct cluster old = current, empty = {rjson_new(), NULL, 0, 0};
  rjson_add_all(empty.init, init);
  current = empty;
  start(current.init, response);
  rjson_free(old.init);
  for (size_t k = 0; k < old.copy_count; k++)
    free(old.copies[k].data);
  free(old.copies);
}

static bool lists_servers(const rjson *init) {
  const rjson *server = rjson_first(init, "servers");
  while (rjson_string(server, NULL) != NULL && server->next != NULL)
    server = server->next;
  return rjson_string(server, NULL) != NULL;
}

// Responds to a request. Returns false if it is not part of the protocol.
static bool serve(const rjson *request, adapter_handler *start, adapter_handler *step,
                  void (*stop)(void)) {
  const rjson *event = rjson_get(request, "event");
  const rjson *init = rjson_bool(request, "reset") ? current.init : rjson_get(request, "init");
  bool is_event = adapter_id(rjson_string(event, "server")) != 0 && rjson_string(event, "action");
  if (!is_event && !lists_servers(init))
    return false;
  rjson *response = rjson_new();
  if (is_event)
    step(event, response);
  else if (rjson_count(init, "servers") > ADAPTER_MAX_SERVERS)
    rjson_add_string(response, "refused", "the cluster has too many servers");
  else
    replace_cluster(start, stop, init, response);
  pthread_mutex_lock(&lock);
  if (rjson_get(response, "state") != NULL)
    rjson_add_all(rjson_add_array(response, "sent"), sent);
  if (rjson_get(response, "state") != NULL && results != NULL)
    rjson_add_all(rjson_add_object(response, "results"), results);
  rjson_free(results);
  results = NULL;
  last_effect = NULL;
  rjson_free(sent);
  rjson_free(unsent);
  sent = rjson_new();
  unsent = rjson_new();
  pthread_mutex_unlock(&lock);
  respond(response);
  rjson_free(response);
  return true;
}

// Replaces `line` with the next line of standard input. Returns false at the end of the input.
static bool read_line(rtext *line) {
  line->size = 0;
  for (int c = 0; c != '\n' && (c = getchar()) != EOF;)
    append_byte(line, c);
  return line->size > 0;
}

int adapter_serve(adapter_handler *start, adapter_handler *step, void (*stop)(void)) {
  responses = dup(STDOUT_FILENO);
  raft_trace_require(responses >= 0 && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0, "standard output");
  setvbuf(stdout, NULL, _IONBF, 0); // A crash must not lose your Raft's last log lines.
  sent = rjson_new();
  unsent = rjson_new();
  rtext line = {NULL, 0, 0};
  bool is_valid = true;
  while (is_valid && read_line(&line)) {
    rjson *request = parse(&line);
    is_valid = serve(request, start, step, stop);
    rjson_free(request);
  }
  if (!is_valid)
    fprintf(stderr, "expected init, reset or an event for a known server: %.200s\n", line.data);
  free(line.data);
  return is_valid ? 0 : 2;
}
