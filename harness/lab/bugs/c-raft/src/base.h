/* Byte buffers, hashing, time and fatal errors. */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

typedef uint64_t u64;

/* A growable buffer. After an append, its data is followed by a NUL byte. */
typedef struct {
  char *data;
  size_t size, capacity;
} Buffer;

void buffer_append(Buffer *buffer, const void *data, size_t size);
void buffer_consume(Buffer *buffer, size_t size);
void buffer_free(Buffer *buffer);
u64 hash_bytes(u64 seed, const void *data, size_t size);
u64 now_ms(void);
/* Prints errno and exits unless the call succeeded. */
void check(bool succeeded, const char *call);
