#include "base.h"
#include <time.h>

void buffer_append(Buffer *buffer, const void *data, size_t size) {
  if (buffer->size + size >= buffer->capacity) {
    buffer->capacity = 2 * (buffer->size + size) + 1;
    buffer->data = realloc(buffer->data, buffer->capacity);
    check(buffer->data, "realloc");
  }
  if (size) memcpy(buffer->data + buffer->size, data, size);
  buffer->size += size;
  buffer->data[buffer->size] = 0;
}

void buffer_consume(Buffer *buffer, size_t size) {
  buffer->size -= size;
  if (size) memmove(buffer->data, buffer->data + size, buffer->size + 1);
}

void buffer_free(Buffer *buffer) {
  free(buffer->data);
  *buffer = (Buffer){0};
}

/* FNV-1a. */
u64 hash_bytes(u64 seed, const void *data, size_t size) {
  u64 hash = seed ^ 0xcbf29ce484222325;
  for (size_t i = 0; i < size; i++) hash = (hash ^ ((const uint8_t *)data)[i]) * 0x100000001b3;
  return hash;
}

u64 now_ms(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

void check(bool succeeded, const char *call) {
  if (succeeded) return;
  perror(call);
  exit(1);
}
