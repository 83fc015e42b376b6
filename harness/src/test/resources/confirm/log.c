/*
 * A key-value store with an append-only log, for the system files kv.yaml and log.yaml. It syncs the log
 *   never                       by default, which loses writes in a power loss;
 *   before it replies           with -DSYNCS, which is correct;
 *   after it has replied        with -DSYNCS_LATE;
 *   for its first N writes      with -DSYNCS_FIRST=N;
 *   for all but every Nth write with -DSKIPS_EVERY=N;
 *   for all but one HTTP method with -DSKIPS_METHOD="PUT".
 * -DREWRITES truncates the log before it writes all records again, which loses them in a crash. -DRENAMES writes them to
 * another file instead, which is correct unless -DUNLINKS removes the log before the rename. To survive a power
 * loss, it needs -DSYNCS_NEXT and -DSYNCS_DIRECTORY.
 * -DARCHIVES_EVERY=N moves the log to an archive at each start, and after N writes. The latter is correct only with
 * -DSYNCS_ARCHIVE.
 * -DTHREADS serves each request in a thread of its own, so one can reply while another has not synced yet.
 * -DTWO_WRITES appends the key and the value separately.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct record {
  char key[32], value[32];
} records[65536];
static int count, writes, file, archive, directory;
static __thread char request[1024];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int syncs_before_reply(void) {
#if defined SYNCS
  return 1;
#elif defined SYNCS_FIRST
  return writes <= SYNCS_FIRST;
#elif defined SKIPS_EVERY
  return writes % SKIPS_EVERY != 0;
#elif defined SKIPS_METHOD
  return strncmp(request, SKIPS_METHOD, strlen(SKIPS_METHOD)) != 0;
#else
  return 0;
#endif
}

static void move_to_archive(int minimum, int syncs) {
  int archived = lseek(archive, 0, SEEK_END) / sizeof *records;
  if (count - archived < minimum) return;
  write(archive, &records[archived], (count - archived) * sizeof *records);
  if (syncs) fsync(archive);
  ftruncate(file, 0);
  fsync(file);
}

static void save(void) {
#if defined REWRITES
  ftruncate(file, 0);
  write(file, records, count * sizeof *records);
#elif defined RENAMES
  close(file);
  file = open("next", O_RDWR | O_CREAT | O_APPEND, 0600);
  ftruncate(file, 0);
  write(file, records, count * sizeof *records);
#ifdef SYNCS_NEXT
  fsync(file);
#endif
#ifdef UNLINKS
  unlink("log");
#endif
  rename("next", "log");
#ifdef SYNCS_OTHER /* Commits the rename on ext4 and XFS, but not on btrfs. */
  int other = open("other", O_WRONLY | O_CREAT | O_APPEND, 0600);
  write(other, "x", 1);
  fsync(other);
  close(other);
#endif
#ifdef SYNCS_DIRECTORY
  fsync(directory);
#endif
#elif defined TWO_WRITES
  write(file, records[count - 1].key, sizeof records->key);
  write(file, records[count - 1].value, sizeof records->value);
#else
  write(file, &records[count - 1], sizeof *records);
#endif
  writes++;
  if (syncs_before_reply()) fsync(file);
#ifdef ARCHIVES_EVERY
#ifdef SYNCS_ARCHIVE
  move_to_archive(ARCHIVES_EVERY, 1);
#else
  move_to_archive(ARCHIVES_EVERY, 0);
#endif
#endif
}

/* Opens a file, reads its complete records, and removes the rest. */
static int load(const char *name) {
  int descriptor = open(name, O_RDWR | O_CREAT | O_APPEND, 0600), first = count;
  while (read(descriptor, &records[count], sizeof *records) == sizeof *records && *records[count].value) count++;
  if (ftruncate(descriptor, (count - first) * sizeof *records) || fsync(descriptor)) exit(1);
  return descriptor;
}

static const char *value_of(const char *key) {
  for (int i = count - 1; i >= 0; i--) {
    if (!strcmp(records[i].key, key)) return records[i].value;
  }
  return "";
}

static void *serve(void *argument) {
  char expected[32];
  struct record next = {0};
  const char *value = "";
  int client = (long)argument, status = 200, amount;
  memset(request, 0, sizeof request);
  read(client, request, sizeof request - 1);
  int is_poll = !strncmp(request, "GET /leader ", 12);
  if (!is_poll) pthread_mutex_lock(&lock);
  if (sscanf(request, "PUT /%31[a-z0-9]?%31s", next.key, next.value) == 2) {
    records[count++] = next;
    save();
  } else if (sscanf(request, "PATCH /%31[a-z0-9]?%31[^,],%31s", next.key, expected, next.value) == 3) {
    if (strcmp(value_of(next.key), expected)) {
      status = 412;
    } else {
      records[count++] = next;
      save();
    }
  } else if (sscanf(request, "POST /%31[a-z0-9]?%d", next.key, &amount) == 2) {
    sprintf(next.value, "%d", atoi(value_of(next.key)) + amount);
    records[count++] = next;
    save();
  } else if (!is_poll && sscanf(request, "GET /%31[a-z0-9]", next.key) == 1) {
    value = value_of(next.key);
  }
  if (!is_poll) pthread_mutex_unlock(&lock);
  dprintf(client, "HTTP/1.1 %d OK\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", status, strlen(value), value);
  close(client);
#ifdef SYNCS_LATE
  fsync(file);
#endif
  return NULL;
}

int main(int unused, char **arguments) {
  struct sockaddr_in address = {AF_INET, htons(atoi(arguments[1])), {htonl(INADDR_LOOPBACK)}};
  int server = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  signal(SIGPIPE, SIG_IGN);
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (chdir(arguments[2])) return 1;
  directory = open(".", O_RDONLY);
  archive = load("archive");
  file = load("log");
  if (fsync(directory)) return 1;
#ifdef ARCHIVES_EVERY
  move_to_archive(1, 1);
#endif
  if (bind(server, (void *)&address, sizeof address) || listen(server, 64)) return 1;
  for (;;) {
    void *client = (void *)(long)accept(server, NULL, NULL);
#ifdef THREADS
    pthread_t thread;
    if (pthread_create(&thread, NULL, serve, client) || pthread_detach(thread)) return 1;
#else
    serve(client);
#endif
  }
}
