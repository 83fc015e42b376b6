/* The replicated state machine: a map from strings to strings. */
#pragma once
#include "base.h"

typedef struct {
  enum { NOOP, PUT, CAS, APPEND } kind;
  char key[68], value[24], expected[24];
} Command;

/* Returns NULL if the key has no value. */
const char *kv_get(const char *key);
/* Returns false if a compare-and-set found another value. */
bool kv_apply(const Command *command);
/* A running hash of all applied commands. */
u64 kv_hash(void);
/* The caller must free the result. */
Buffer kv_serialize(void);
void kv_restore(const char *data, size_t size);
