#include "storage.h"
#include "canary.h"
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

/* The log file is an append-only sequence of records, which recovery replays. */
enum { VOTE_RECORD, BASE_RECORD, ENTRY_RECORD };
typedef struct {
  u64 kind;
  union { u64 index, vote; };
  Entry entry;
  u64 checksum;
} Record;

typedef struct {
  u64 index, term, checksum;
} SnapshotTrailer;

struct Storage storage;
static Buffer entries, unwritten;
static int directory, log_file = -1;
static bool unsynced_rename;

static Buffer read_file(const char *name) {
  Buffer contents = {0};
  int file = openat(directory, name, O_RDONLY);
  check(file >= 0 || errno == ENOENT, name);
  if (file < 0) return contents;
  char block[65536];
  for (ssize_t count; (count = read(file, block, sizeof block)) != 0;) {
    check(count > 0, name);
    buffer_append(&contents, block, count);
  }
  close(file);
  return contents;
}

/* Empties the buffer into the file. */
static void write_durably(int file, Buffer *contents) {
  while (contents->size) {
    ssize_t count = write(file, contents->data, contents->size);
    check(count > 0, "write");
    buffer_consume(contents, count);
  }
  check(fdatasync(file) == 0, "fdatasync");
}

static void sync_directory(void) {
  check(fsync(directory) == 0, "fsync");
  unsynced_rename = false;
}

/* Replaces a file atomically and returns its descriptor. The caller must sync the directory. */
static int replace_file(const char *name, Buffer *contents) {
  int file = openat(directory, "new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
  check(file >= 0, "open");
  write_durably(file, contents);
  check(renameat(directory, "new", directory, name) == 0, "rename");
  unsynced_rename = true;
  return file;
}

const Entry *log_entry(u64 index) {
  assert(index > storage.base && index <= storage.last);
  return (Entry *)entries.data + (index - storage.base - 1);
}

u64 log_term(u64 index) { return index == storage.base ? storage.base_term : log_entry(index)->term; }

bool log_matches(u64 index, u64 term) { return index <= storage.last && log_term(index) == term; }

static void set_base(u64 index, u64 term) {
  bool keep_suffix = log_matches(index, term);
  buffer_consume(&entries, keep_suffix ? (index - storage.base) * sizeof(Entry) : entries.size);
  if (!keep_suffix) storage.last = index;
  storage.base = index;
  storage.base_term = term;
}

static void set_entry(u64 index, const Entry *entry) {
  assert(index > storage.base && index <= storage.last + 1);
  entries.size = (index - storage.base - 1) * sizeof *entry;
  buffer_append(&entries, entry, sizeof *entry);
  storage.last = index;
}

static u64 record_checksum(const Record *record) { return hash_bytes(0, record, offsetof(Record, checksum)); }

static void queue_record(Record record) {
  record.checksum = record_checksum(&record);
  buffer_append(&unwritten, &record, sizeof record);
}

void storage_set_vote(u64 term, u64 vote) {
  storage.term = term;
  storage.vote = vote;
  queue_record((Record){.kind = VOTE_RECORD, .vote = vote, .entry.term = term});
  storage.unsynced_vote = true;
}

void log_put(u64 index, const Entry *entry) {
  set_entry(index, entry);
  queue_record((Record){.kind = ENTRY_RECORD, .index = index, .entry = *entry});
  storage.unsynced_entries = true;
}

void storage_sync(void) {
  if (!unwritten.size) return;
  write_durably(log_file, &unwritten);
  if (unsynced_rename) bug("unsynced-log-rename", true);
  storage.unsynced_vote = storage.unsynced_entries = false;
}

static void rewrite_log(u64 base, u64 base_term) {
  set_base(base, base_term);
  queue_record((Record){.kind = VOTE_RECORD, .vote = storage.vote, .entry.term = storage.term});
  queue_record((Record){.kind = BASE_RECORD, .index = base, .entry.term = base_term});
  for (u64 index = base + 1; index <= storage.last; index++)
    queue_record((Record){.kind = ENTRY_RECORD, .index = index, .entry = *log_entry(index)});
  close(log_file);
  log_file = replace_file("log", &unwritten);
}

static void save_snapshot(u64 index, u64 term) {
  Buffer image = kv_serialize();
  SnapshotTrailer trailer = {index, term, hash_bytes(index ^ term, image.data, image.size)};
  buffer_append(&image, &trailer, sizeof trailer);
  close(replace_file("snapshot", &image));
  sync_directory();
  buffer_free(&image);
  storage.snapshot_index = index;
}

void storage_compact(u64 index, u64 base) {
  storage_sync();
  save_snapshot(index, log_term(index));
  rewrite_log(base, log_term(base));
  if (!bug("unsynced-log-rename", false)) sync_directory();
}

void storage_install(u64 index, u64 term) {
  storage_sync();
  bool log_first = bug("log-reset-before-snapshot", false);
  if (!log_first) save_snapshot(index, term);
  rewrite_log(index, term);
  sync_directory();
  if (log_first) save_snapshot(index, term);
}

static void recover_log(void) {
  Buffer contents = read_file("log");
  size_t valid = 0;
  for (; valid + sizeof(Record) <= contents.size; valid += sizeof(Record)) {
    const Record *record = (Record *)(contents.data + valid);
    if (record->checksum != record_checksum(record)) break;
    if (record->kind == BASE_RECORD) set_base(record->index, record->entry.term);
    if (record->kind == ENTRY_RECORD) set_entry(record->index, &record->entry);
    if (record->kind == VOTE_RECORD) {
      storage.term = record->entry.term;
      storage.vote = record->vote;
    }
  }
  if (bug("vote-not-restored", storage.vote != 0)) storage.vote = 0;
  if (!bug("torn-tail-kept", valid < contents.size)) contents.size = valid;
  /* After a failed sync, data can be readable but not durable. Only writing it again makes it durable. */
  log_file = replace_file("log", &contents);
  sync_directory();
  buffer_free(&contents);
}

static void recover_snapshot(void) {
  Buffer image = read_file("snapshot");
  SnapshotTrailer trailer = {0};
  if (image.size) {
    assert(image.size > sizeof trailer);
    image.size -= sizeof trailer;
    memcpy(&trailer, image.data + image.size, sizeof trailer);
    assert(trailer.checksum == hash_bytes(trailer.index ^ trailer.term, image.data, image.size));
    kv_restore(image.data, image.size);
  }
  buffer_free(&image);
  storage.snapshot_index = trailer.index;
  if (trailer.index < storage.base) bug("log-reset-before-snapshot", true);
  assert(trailer.index >= storage.base);
  if (!log_matches(trailer.index, trailer.term)) { /* Finish an interrupted installation. */
    rewrite_log(trailer.index, trailer.term);
    sync_directory();
  }
}

void storage_open(const char *path) {
  directory = open(path, O_RDONLY | O_DIRECTORY);
  check(directory >= 0, path);
  recover_log();
  recover_snapshot();
}
