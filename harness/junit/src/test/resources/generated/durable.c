/* A sharded store with a synced log; see RestartCase. Usage: durable PORT DIRECTORY ALL-PORTS
   VERSION is 1 or 2. FORGETS is the condition under which an incarnation does not find old keys, although its log has
   them. FORMAT is how the first start writes the file "meta", without which the log is discarded. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SYNCED, SYNCED_AFTER_RENAME, BY_FAULTLINE, BY_SCRIPT, UNSYNCED, UNSYNCED_BEFORE_RENAME };
enum { KEYS = 65536, START = KEYS - 1, OLD_KEY_DISTANCE = 4 };
typedef struct { long key, value, check; } Record;

static long values[KEYS], newest_key;
static char exists[KEYS];
static int log_fd, port, ports[9], nodes;
static int starts; /* before this one */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void require(int condition) { if (!condition) abort(); }
static long checksum(Record *r) { return r->key * 31 + r->value + 0x5a5a5a; }

static void apply(Record *r) {
  values[r->key] = r->value;
  exists[r->key] = 1;
  if (r->key < KEYS / 2 && r->key > newest_key) newest_key = r->key;
}

static void append(long key, long value) {
  Record r = {key, value};
  r.check = checksum(&r);
  require(write(log_fd, &r, sizeof r) == sizeof r && !fdatasync(log_fd));
  apply(&r);
}

static void format(void) {
  char magic[4] = "";
  if (read(open("meta", O_RDONLY), magic, 3) == 3 && !strcmp(magic, "kv1")) return;
  unlink("log");
  int renames = FORMAT == SYNCED_AFTER_RENAME || FORMAT == UNSYNCED_BEFORE_RENAME;
  int fd = open(renames ? "meta.tmp" : "meta", O_WRONLY | O_CREAT, 0644);
  require(FORMAT != BY_FAULTLINE && FORMAT != BY_SCRIPT && write(fd, "kv1", 3) == 3 && !(renames && rename("meta.tmp", "meta")));
  if (FORMAT < UNSYNCED) require(!fsync(fd));
}

static void recover(void) {
  log_fd = open("log", O_RDWR | O_CREAT, 0644);
  require(log_fd >= 0 && !fsync(open(".", O_RDONLY)));
  Record r;
  off_t end = 0;
  for (; read(log_fd, &r, sizeof r) == sizeof r && r.check == checksum(&r); end += sizeof r) {
    apply(&r);
    starts += r.key == START;
  }
  require(!ftruncate(log_fd, end) && !fsync(log_fd) && lseek(log_fd, end, SEEK_SET) == end);
  append(START, VERSION);
}

static int answer(char *request, char *out) {
  char method[8], name[128];
  long key = 0, value;
  require(sscanf(request, "%7s /%127[^/]/%ld", method, name, &value) == 3);
  if (sscanf(name, "k%ld", &key) != 1) {
    for (char *p = name; *p; p++) key = (key * 31 + *p) % (KEYS / 4);
    key += KEYS / 2;
  }
  if (ports[key % nodes] != port)
    return sprintf(out, "HTTP/1.1 307 X\r\nLocation: http://127.0.0.1:%d/%s/%ld\r\nContent-Length: 0\r\n\r\n",
                   ports[key % nodes], name, value);
  pthread_mutex_lock(&lock);
  if (*method == 'P') append(key, value);
  int is_found = *method == 'P' || (exists[key] && !((FORGETS) && key < newest_key - OLD_KEY_DISTANCE));
  int length = sprintf(out, "HTTP/1.1 %d X\r\nContent-Length: 12\r\n\r\n%-12ld", is_found ? 200 : 404, values[key]);
  pthread_mutex_unlock(&lock);
  return length;
}

static void *serve(void *connection) {
  int fd = (long)connection;
  char in[4096], out[512];
  for (int size = 0, count; (count = read(fd, in + size, sizeof in - 1 - size)) > 0;) {
    in[size += count] = 0;
    if (!strstr(in, "\r\n\r\n")) continue;
    count = answer(in, out);
    if (write(fd, out, count) != count) break;
    size = 0;
  }
  close(fd);
  return 0;
}

int main(int argc, char **argv) {
  signal(SIGPIPE, SIG_IGN);
  port = atoi(argv[1]);
  for (char *p = strtok(argv[3], ","); p; p = strtok(0, ",")) ports[nodes++] = atoi(p);
  require(!chdir(argv[2]));
  dprintf(open("pid", O_WRONLY | O_CREAT | O_TRUNC, 0644), "%d\n", getpid()); /* Nothing needs it to be durable. */
  format();
  recover();
  int one = 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
  require(!bind(listener, (void *)&address, sizeof address) && !listen(listener, 256));
  for (;;) {
    pthread_t thread;
    long fd = accept(listener, 0, 0);
    if (fd >= 0 && !pthread_create(&thread, 0, serve, (void *)fd)) pthread_detach(thread);
  }
}
