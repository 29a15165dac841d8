// Parses each line of standard input, and prints its value again, or "invalid".
#include "protocol.c"

int main(void) {
  rtext line = {NULL, 0, 0};
  while (read_line(&line)) {
    // Without spare capacity, the sanitizer detects any read past the end of the line.
    rtext exact = {(char *)calloc(line.size, 1), line.size - 1, line.size};
    memcpy(exact.data, line.data, exact.size);
    rjson *value = parse(&exact);
    if (value != NULL)
      respond(value);
    else
      puts("invalid");
    fflush(stdout);
    rjson_free(value);
    free(exact.data);
  }
  free(line.data);
  return 0;
}
