// A single-node HTTP key-value store with planted bugs. The base name of argv[0] selects one; see bugs.yaml.
//
// Each connection has a thread, which changes the table in memory and queues a log record. One writer thread syncs
// the queued records together (group commit). No response is sent until the state that it depends on is durable.
// When the log is full, the writer saves the table as a snapshot and empties the log. Any I/O error is fatal.
//
// The log and the snapshot both consist of lines of the form "CHECKSUM SEQUENCE TYPE KEY VALUE".
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { BUCKETS = 1024, MAX_REQUEST_BYTES = 2048, CHECKSUM_DIGITS = 8 };
enum { PUT = 'P', APPEND = 'A', END_OF_SNAPSHOT = 'E' };

struct buffer {
  char *data;
  size_t size;
};

struct entry {
  struct entry *next;
  char key[128];
  struct buffer value;
  long sequence; // The last change to this key.
};

struct record {
  long sequence;
  char type;
  char key[128];
  struct buffer value; // Points into the contents of the file.
};

static const char *selected_bug;
static int directory_fd, log_fd;
static off_t max_log_bytes;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; // Guards the variables below.
static pthread_cond_t queued = PTHREAD_COND_INITIALIZER, synced = PTHREAD_COND_INITIALIZER;
static struct entry *table[BUCKETS];
static struct buffer queue;
static long last_sequence, durable_sequence;

// Returns whether the bug is selected. If so, logs once that it was reached, and once that it was triggered.
static bool canary(const char *bug, bool triggered) {
  static atomic_bool was_reached, was_triggered;
  if (strcmp(bug, selected_bug) != 0) return false;
  if (!atomic_exchange(&was_reached, true)) dprintf(STDERR_FILENO, "canary: %s reached\n", bug);
  if (triggered && !atomic_exchange(&was_triggered, true)) dprintf(STDERR_FILENO, "canary: %s triggered\n", bug);
  return true;
}

static long must(long result, const char *action) {
  if (result < 0) err(1, "fatal: %s", action);
  return result;
}

// Appends to a buffer, and terminates it with a null byte.
static void add_bytes(struct buffer *buffer, const char *data, size_t size) {
  buffer->data = realloc(buffer->data, buffer->size + size + 1);
  if (!buffer->data) err(1, "fatal: allocate");
  memcpy(buffer->data + buffer->size, data, size);
  buffer->size += size;
  buffer->data[buffer->size] = '\0';
}

__attribute__((format(printf, 2, 3))) static void add_text(struct buffer *buffer, const char *format, ...) {
  va_list arguments;
  char *text;
  va_start(arguments, format);
  size_t size = must(vasprintf(&text, format, arguments), "allocate");
  va_end(arguments);
  add_bytes(buffer, text, size);
  free(text);
}

static int write_all(int fd, struct buffer buffer) {
  for (size_t done = 0; done < buffer.size;) {
    ssize_t count = write(fd, buffer.data + done, buffer.size - done);
    if (count < 0) return -1;
    done += count;
  }
  return 0;
}

// Returns the contents of a file. The data is NULL if the file does not exist.
static struct buffer read_file(const char *name) {
  struct buffer contents = {0};
  int fd = open(name, O_RDONLY);
  if (fd < 0 && errno == ENOENT) return contents;
  must(fd, name);
  char block[16384];
  size_t count;
  do {
    count = must(read(fd, block, sizeof block), name);
    add_bytes(&contents, block, count);
  } while (count > 0);
  close(fd);
  return contents;
}

// 32-bit FNV-1a.
static uint32_t checksum(const char *data, size_t size) {
  uint32_t hash = 2166136261u;
  for (size_t i = 0; i < size; i++) hash = (hash ^ (unsigned char)data[i]) * 16777619u;
  return hash;
}

static void add_record(struct buffer *buffer, long sequence, char type, const char *key, const char *value) {
  struct buffer body = {0};
  add_text(&body, " %ld %c %s %s", sequence, type, key, value);
  add_text(buffer, "%08x%s\n", checksum(body.data, body.size), body.data);
  free(body.data);
}

// Parses the record at *offset and advances past it. Returns false at the end of the file or at a damaged record.
static bool next_record(struct buffer file, size_t *offset, struct record *record) {
  if (*offset == file.size) return false;
  char *line = file.data + *offset, *end = strchr(line, '\n');
  if (!end || end - line < CHECKSUM_DIGITS) return false;
  char *body = line + CHECKSUM_DIGITS;
  int length;
  if (strtoul(line, NULL, 16) != checksum(body, end - body)) return false;
  if (sscanf(body, "%ld %c %127s%n", &record->sequence, &record->type, record->key, &length) != 3) return false;
  char *value = body + length + 1;
  record->value = (struct buffer){value, end - value};
  *offset = end + 1 - file.data;
  return true;
}

// Returns the entry of a key, which is created with an empty value if necessary. Entries are never freed.
static struct entry *find(const char *key) {
  struct entry **link = &table[checksum(key, strlen(key)) % BUCKETS];
  while (*link && strcmp((*link)->key, key) != 0) link = &(*link)->next;
  if (!*link) {
    *link = calloc(1, sizeof **link);
    if (!*link) err(1, "fatal: allocate");
    strcpy((*link)->key, key);
    add_bytes(&(*link)->value, "", 0);
  }
  return *link;
}

static void apply(struct entry *entry, char type, struct buffer value) {
  if (type == PUT) entry->value.size = 0;
  if (entry->value.size > 0) add_bytes(&entry->value, ",", 1);
  add_bytes(&entry->value, value.data, value.size);
}

static struct buffer encode_snapshot(long sequence) {
  struct buffer snapshot = {0};
  for (int i = 0; i < BUCKETS; i++) {
    for (struct entry *entry = table[i]; entry; entry = entry->next) {
      add_record(&snapshot, sequence, PUT, entry->key, entry->value.data);
    }
  }
  add_record(&snapshot, sequence, END_OF_SNAPSHOT, "-", "");
  return snapshot;
}

// Replaces the snapshot and empties the log. The new snapshot must cover every record in the log.
static void compact(struct buffer snapshot) {
  int fd = must(open("snapshot.tmp", O_WRONLY | O_CREAT | O_TRUNC, 0644), "create snapshot");
  must(write_all(fd, snapshot), "write snapshot");
  bool sync_late = canary("rename-before-sync", false);
  if (!sync_late) must(fsync(fd), "sync snapshot");
  must(rename("snapshot.tmp", "snapshot"), "rename snapshot");
  if (sync_late) must(fsync(fd), "sync snapshot");
  close(fd);
  if (!canary("missing-directory-sync", false)) must(fsync(directory_fd), "sync directory");
  must(ftruncate(log_fd, 0), "truncate log");
  must(lseek(log_fd, 0, SEEK_SET), "seek log");
  must(fsync(log_fd), "sync log");
}

static void commit(struct buffer batch, long sequence) {
  int result = write_all(log_fd, batch);
  if (!canary("ignored-write-error", result < 0)) must(result, "write log");
  must(fdatasync(log_fd), "sync log");
  pthread_mutex_lock(&mutex);
  durable_sequence = sequence;
  pthread_cond_broadcast(&synced);
  pthread_mutex_unlock(&mutex);
}

static void *run_writer(void *unused) {
  for (;;) {
    bool log_is_full = must(lseek(log_fd, 0, SEEK_CUR), "seek log") >= max_log_bytes;
    pthread_mutex_lock(&mutex);
    while (queue.size == 0) pthread_cond_wait(&queued, &mutex);
    struct buffer batch = queue, snapshot = {0};
    long sequence = last_sequence;
    queue = (struct buffer){0};
    if (log_is_full && canary("snapshot-race", false)) {
      pthread_mutex_unlock(&mutex);
      pthread_mutex_lock(&mutex);
      canary("snapshot-race", last_sequence != sequence);
    }
    if (log_is_full) snapshot = encode_snapshot(sequence);
    pthread_mutex_unlock(&mutex);

    commit(batch, sequence);
    if (log_is_full) compact(snapshot);
    free(batch.data);
    free(snapshot.data);
  }
  return unused;
}

// Loads the snapshot, if there is one, and returns the sequence number of the last change in it.
static long load_snapshot(void) {
  struct buffer file = read_file("snapshot");
  if (!file.data) return 0;
  struct record record;
  for (size_t offset = 0; next_record(file, &offset, &record);) {
    if (record.type == END_OF_SNAPSHOT) {
      free(file.data);
      return record.sequence;
    }
    apply(find(record.key), record.type, record.value);
  }
  canary("rename-before-sync", true);
  errx(1, "fatal: the snapshot is incomplete");
}

// Serves only the canary. A temporary snapshot is ahead of the recovered state only if its rename was undone after
// the log had been emptied.
static void detect_lost_rename(long contiguous_sequence) {
  struct buffer file = read_file("snapshot.tmp");
  struct record record;
  size_t offset = 0;
  if (next_record(file, &offset, &record) && record.sequence > contiguous_sequence) {
    canary("missing-directory-sync", true);
  }
  free(file.data);
}

// Checks the file that names the data format, which the first start writes without a sync.
static void check_format(void) {
  struct buffer file = read_file("format");
  if (!file.data) {
    int fd = must(open("format.tmp", O_WRONLY | O_CREAT | O_TRUNC, 0644), "create format");
    must(write_all(fd, (struct buffer){"1\n", 2}), "write format");
    close(fd);
    must(rename("format.tmp", "format"), "rename format");
  } else if (strcmp(file.data, "1\n") != 0) {
    canary("unsynced-format-file", true);
    errx(1, "fatal: unknown data format");
  }
  free(file.data);
}

static void recover(void) {
  if (canary("unsynced-format-file", false)) check_format();
  long snapshot_sequence = load_snapshot(), contiguous_sequence = snapshot_sequence;
  last_sequence = snapshot_sequence;
  struct buffer file = read_file("log");
  struct record record;
  size_t valid_bytes = 0;
  while (next_record(file, &valid_bytes, &record)) {
    // A crash during compaction can leave records that the snapshot already covers.
    bool covered = record.sequence <= snapshot_sequence;
    if (canary("double-replay", covered && record.type == APPEND) || !covered) {
      apply(find(record.key), record.type, record.value);
      last_sequence = record.sequence;
    }
    if (record.sequence == contiguous_sequence + 1) contiguous_sequence++;
  }
  detect_lost_rename(contiguous_sequence);
  bool is_intact = valid_bytes == file.size;
  if (!is_intact && canary("repair-empties-log", valid_bytes > 0)) must(truncate("log", 0), "empty log");
  if (file.size > 0 && last_sequence == snapshot_sequence && canary("recovery-trusts-rename", true)) valid_bytes = 0;
  if (file.size > 0 && !canary("torn-tail-kept", !is_intact)) file.size = valid_bytes;

  // What was read may exist only in the page cache. After a failed fsync, Linux even marks those pages clean, so
  // they must be written again. Overwriting the log with the same bytes is safe if the power fails.
  log_fd = must(open("log", O_WRONLY | O_CREAT, 0644), "open log");
  if (is_intact && canary("trusts-page-cache", file.size > 0)) {
    must(lseek(log_fd, file.size, SEEK_SET), "seek log");
  } else {
    must(write_all(log_fd, file), "write log");
    must(ftruncate(log_fd, file.size), "truncate log");
  }
  must(fsync(log_fd), "sync log");
  must(fsync(directory_fd), "sync directory");
  durable_sequence = last_sequence;
  free(file.data);
}

// Changes an entry and queues its log record. The caller must hold the mutex.
static void change(struct entry *entry, char type, char *value) {
  apply(entry, type, (struct buffer){value, strlen(value)});
  entry->sequence = ++last_sequence;
  add_record(&queue, entry->sequence, type, entry->key, value);
  pthread_cond_signal(&queued);
}

// The caller must hold the mutex.
static bool compare_and_set(struct entry *entry, const char *expected, char *value) {
  if (strcmp(entry->value.data, expected) != 0) return false;
  if (canary("cas-race", false)) {
    pthread_mutex_unlock(&mutex);
    pthread_mutex_lock(&mutex);
    canary("cas-race", strcmp(entry->value.data, expected) != 0);
  }
  change(entry, PUT, value);
  return true;
}

// Executes a request for /OPERATION/KEY[/VALUE[/EXPECTED]], and returns its HTTP status.
static int execute(const char *request, struct buffer *body) {
  char operation[8], key[128], value[64], expected[64];
  int fields = sscanf(request, "%*s /%7[a-z]/%127[!-.0-~]/%63[-0-9]/%63[-0-9]", operation, key, value, expected);
  if (fields < 2) return 400;
  int status = 200;
  pthread_mutex_lock(&mutex);
  struct entry *entry = find(key);
  if (fields == 2 && strcmp(operation, "get") == 0) {
    add_bytes(body, entry->value.data, entry->value.size);
  } else if (fields == 3 && strcmp(operation, "put") == 0) {
    change(entry, PUT, value);
  } else if (fields == 3 && strcmp(operation, "append") == 0) {
    change(entry, APPEND, value);
  } else if (fields == 4 && strcmp(operation, "cas") == 0) {
    status = compare_and_set(entry, expected, value) ? 200 : 409;
  } else {
    status = 400;
  }
  long observed = entry->sequence;
  while (durable_sequence < observed) pthread_cond_wait(&synced, &mutex);
  pthread_mutex_unlock(&mutex);
  return status;
}

// Reads the head of one request. Bodies and pipelining are not supported.
static bool read_request(int fd, char request[MAX_REQUEST_BYTES]) {
  size_t size = 0;
  do {
    ssize_t count = read(fd, request + size, MAX_REQUEST_BYTES - 1 - size);
    if (count <= 0) return false;
    size += count;
    request[size] = '\0';
  } while (!strstr(request, "\r\n\r\n"));
  return true;
}

static void *serve(void *connection) {
  int fd = (intptr_t)connection;
  char request[MAX_REQUEST_BYTES];
  bool connected = true;
  while (connected && read_request(fd, request)) {
    struct buffer body = {0}, response = {0};
    int status = execute(request, &body);
    add_text(&response, "HTTP/1.1 %d \r\nContent-Length: %zu\r\n\r\n%s", status, body.size, body.data ? body.data : "");
    connected = write_all(fd, response) == 0;
    free(body.data);
    free(response.data);
  }
  close(fd);
  return NULL;
}

static void start_thread(void *(*function)(void *), void *argument) {
  pthread_t thread;
  errno = pthread_create(&thread, NULL, function, argument);
  if (errno != 0) err(1, "fatal: start thread");
  pthread_detach(thread);
}

int main(int argc, char **argv) {
  if (argc != 4) errx(2, "arguments: PORT DATA_DIRECTORY MAX_LOG_BYTES");
  selected_bug = basename(argv[0]);
  canary("", false); // Every run covers this function, so coverage does not reveal a bug.
  signal(SIGPIPE, SIG_IGN);
  max_log_bytes = atol(argv[3]);
  must(chdir(argv[2]), argv[2]);
  directory_fd = must(open(".", O_RDONLY), "open directory");
  recover();
  start_thread(run_writer, NULL);

  struct sockaddr_in address = {
      .sin_family = AF_INET, .sin_port = htons(atoi(argv[1])), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  int listener = must(socket(AF_INET, SOCK_STREAM, 0), "socket");
  must(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)), "setsockopt");
  must(bind(listener, (struct sockaddr *)&address, sizeof address), "bind");
  must(listen(listener, SOMAXCONN), "listen");
  for (;;) {
    int fd = accept(listener, NULL, NULL);
    if (fd < 0 && errno == ECONNABORTED) continue;
    start_thread(serve, (void *)(intptr_t)must(fd, "accept"));
  }
}
