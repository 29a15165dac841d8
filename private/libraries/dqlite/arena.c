// An allocator that frees memory only when the cluster is replaced. A crash can therefore abandon
// a server, and a message can refer to its sender's buffers.
#include <stdlib.h>
#include <string.h>

#include "server.h"

struct block {
  struct block *previous;
  size_t size;
  max_align_t data[];
};

static struct block *latest;

static void *allocate(void *unused, size_t size) {
  struct block *block = calloc(1, sizeof *block + size);
  if (block == NULL)
    fail("out of memory");
  block->previous = latest;
  block->size = size;
  latest = block;
  return block->data;
}

static void *allocate_array(void *unused, size_t count, size_t size) {
  return allocate(NULL, count * size);
}

static void *reallocate(void *unused, void *old, size_t size) {
  void *data = allocate(NULL, size);
  if (old != NULL) {
    const struct block *block = (void *)((char *)old - offsetof(struct block, data));
    memcpy(data, old, block->size < size ? block->size : size);
  }
  return data;
}

static void keep(void *unused, void *data) {}

void arena_reset(void) {
  static struct raft_heap heap = {
      .malloc = allocate, .calloc = allocate_array, .realloc = reallocate, .free = keep};
  while (latest != NULL) {
    struct block *previous = latest->previous;
    free(latest);
    latest = previous;
  }
  raft_heap_set(&heap);
}

void *arena_copy(const void *source, size_t size) {
  return size == 0 ? NULL : memcpy(allocate(NULL, size), source, size);
}
