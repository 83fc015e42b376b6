#include "kv.h"

enum { BUCKETS = 1024 };

typedef struct Item {
  struct Item *next;
  Buffer value;
  char key[];
} Item;

static Item *buckets[BUCKETS];
static u64 hash;

static Item **find(const char *key) {
  Item **link = &buckets[hash_bytes(0, key, strlen(key)) % BUCKETS];
  while (*link && strcmp((*link)->key, key) != 0) link = &(*link)->next;
  return link;
}

static void store(const char *key, const char *value, bool append) {
  Item **link = find(key);
  if (!*link) {
    *link = calloc(1, sizeof(Item) + strlen(key) + 1);
    check(*link, "calloc");
    strcpy((*link)->key, key);
  }
  Buffer *stored = &(*link)->value;
  if (!append) stored->size = 0;
  if (stored->size) buffer_append(stored, ",", 1);
  buffer_append(stored, value, strlen(value));
}

const char *kv_get(const char *key) {
  Item *item = *find(key);
  return item ? item->value.data : NULL;
}

bool kv_apply(const Command *command) {
  hash = hash_bytes(hash, command, sizeof *command);
  const char *current = kv_get(command->key);
  if (command->kind == CAS && (!current || strcmp(current, command->expected) != 0)) return false;
  if (command->kind != NOOP) store(command->key, command->value, command->kind == APPEND);
  return true;
}

u64 kv_hash(void) { return hash; }

Buffer kv_serialize(void) {
  Buffer image = {0};
  buffer_append(&image, &hash, sizeof hash);
  for (int i = 0; i < BUCKETS; i++) {
    for (Item *item = buckets[i]; item; item = item->next) {
      buffer_append(&image, item->key, strlen(item->key) + 1);
      buffer_append(&image, item->value.data, item->value.size + 1);
    }
  }
  return image;
}

/* Keys are never deleted, so a later snapshot overwrites every existing key. */
void kv_restore(const char *data, size_t size) {
  memcpy(&hash, data, sizeof hash);
  for (const char *key = data + sizeof hash; key < data + size;) {
    const char *value = key + strlen(key) + 1;
    store(key, value, false);
    key = value + strlen(value) + 1;
  }
}
