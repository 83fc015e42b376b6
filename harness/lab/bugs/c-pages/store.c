// A single-node HTTP key-value store that updates a page file in place, protected by a rollback journal.
//
// The file "pages" is a hash table. A bucket is a text with one line "KEY VALUE" per key, which is spread over the
// pages that carry the bucket's number, in file order. All pages are cached in memory. Any file I/O error is fatal.
//
// One thread executes the requests that have arrived, commits them as one transaction, and only then sends their
// responses. A commit has three steps, each of which is durable before the next begins:
//
//   1. Save the file's length and the old contents of the changed pages in the file "journal".
//   2. Overwrite the pages.
//   3. Clear the journal's header. This is the commit point, because recovery rolls back a journal that is valid.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { BUCKETS = 16, PAGE_BYTES = 1024, TEXT_BYTES = PAGE_BYTES - 16, MAX_CLIENTS = 512, MAX_REQUEST_BYTES = 2048 };

struct buffer { char *data; size_t size; };
struct page { uint32_t bucket, used_bytes; char text[TEXT_BYTES]; uint64_t checksum; };
struct cached_page { struct page current, committed; };
struct client { struct buffer request, response; size_t sent_bytes; };

// The journal is a header followed by records. The checksum covers the rest of the header and all records.
struct journal_header { uint64_t checksum, page_count, record_count; };
struct journal_record { uint64_t page_number; struct page page; };

static int pages_fd, journal_fd;
static struct cached_page *cache;
static size_t page_count, committed_page_count;

static long must(long result, const char *action) {
  if (result < 0) err(1, "fatal: %s", action);
  return result;
}

static void *resize(void *memory, size_t size) {
  memory = realloc(memory, size);
  if (!memory) err(1, "fatal: allocate");
  return memory;
}

// Appends to a buffer, and terminates it with a null byte.
static void add_bytes(struct buffer *buffer, const void *data, size_t size) {
  buffer->data = resize(buffer->data, buffer->size + size + 1);
  memcpy(buffer->data + buffer->size, data, size);
  buffer->size += size;
  buffer->data[buffer->size] = '\0';
}

static void add_text(struct buffer *buffer, const char *text) { add_bytes(buffer, text, strlen(text)); }

// 64-bit FNV-1a.
static uint64_t checksum(const void *data, size_t size) {
  uint64_t hash = 14695981039346656037u;
  for (size_t i = 0; i < size; i++) hash = (hash ^ ((const unsigned char *)data)[i]) * 1099511628211u;
  return hash;
}

static uint64_t page_checksum(const struct page *page) { return checksum(page, offsetof(struct page, checksum)); }

static uint64_t journal_checksum(const struct journal_header *header) {
  size_t size = sizeof *header + header->record_count * sizeof(struct journal_record);
  return checksum((const char *)header + sizeof header->checksum, size - sizeof header->checksum);
}

static void write_at(int fd, const void *data, size_t size, off_t offset) {
  for (size_t done = 0; done < size;) {
    done += must(pwrite(fd, (const char *)data + done, size - done, offset + done), "write");
  }
}

static struct buffer read_all(int fd) {
  struct buffer contents = {0};
  char block[16384];
  for (size_t count; (count = must(pread(fd, block, sizeof block, contents.size), "read")) > 0;) {
    add_bytes(&contents, block, count);
  }
  return contents;
}

static bool is_dirty(size_t number) {
  return number >= committed_page_count || memcmp(&cache[number].current, &cache[number].committed, PAGE_BYTES) != 0;
}

static void write_journal(void) {
  struct buffer journal = {0};
  add_bytes(&journal, &(struct journal_header){.page_count = committed_page_count}, sizeof(struct journal_header));
  for (size_t i = 0; i < committed_page_count; i++) {
    struct journal_record record = {i, cache[i].committed};
    if (is_dirty(i)) add_bytes(&journal, &record, sizeof record);
  }
  struct journal_header *header = (struct journal_header *)journal.data;
  header->record_count = (journal.size - sizeof *header) / sizeof(struct journal_record);
  header->checksum = journal_checksum(header);
  write_at(journal_fd, journal.data, journal.size, 0);
  must(fdatasync(journal_fd), "sync journal");
  free(journal.data);
}

static void write_pages(void) {
  for (size_t i = 0; i < page_count; i++) {
    if (!is_dirty(i)) continue;
    cache[i].current.checksum = page_checksum(&cache[i].current);
    write_at(pages_fd, &cache[i].current, PAGE_BYTES, i * PAGE_BYTES);
    cache[i].committed = cache[i].current;
  }
  committed_page_count = page_count;
  must(fdatasync(pages_fd), "sync pages");
}

static void clear_journal(void) {
  write_at(journal_fd, &(struct journal_header){0}, sizeof(struct journal_header), 0);
  must(fdatasync(journal_fd), "sync journal");
}

static void commit(void) {
  bool changed = false;
  for (size_t i = 0; i < page_count && !changed; i++) changed = is_dirty(i);
  if (!changed) return;
  write_journal();
  write_pages();
  clear_journal();
}

static void open_files(void) {
  pages_fd = must(open("pages", O_RDWR | O_CREAT, 0644), "open pages");
  journal_fd = must(open("journal", O_RDWR | O_CREAT, 0644), "open journal");
  int directory_fd = must(open(".", O_RDONLY), "open directory");
  must(fsync(directory_fd), "sync directory");
  close(directory_fd);
}

// Returns false if the journal is cleared or incomplete. In both cases, the page file is consistent and durable.
static bool is_valid_journal(struct buffer journal) {
  const struct journal_header *header = (struct journal_header *)journal.data;
  return journal.size >= sizeof *header &&
         header->record_count <= (journal.size - sizeof *header) / sizeof(struct journal_record) &&
         header->checksum == journal_checksum(header);
}

// Undoes a transaction. The journal need not be synced first: if it is not durable, no page has changed yet.
static void roll_back(const struct journal_header *header) {
  const struct journal_record *records = (const struct journal_record *)(header + 1);
  for (size_t i = 0; i < header->record_count; i++) {
    write_at(pages_fd, &records[i].page, PAGE_BYTES, records[i].page_number * PAGE_BYTES);
  }
  must(ftruncate(pages_fd, header->page_count * PAGE_BYTES), "truncate pages");
  must(fsync(pages_fd), "sync pages");
}

static void load_pages(void) {
  struct buffer file = read_all(pages_fd);
  if (file.size % PAGE_BYTES != 0) errx(1, "fatal: the last page is incomplete");
  page_count = committed_page_count = file.size / PAGE_BYTES;
  if (page_count > 0) cache = resize(NULL, page_count * sizeof *cache);
  for (size_t i = 0; i < page_count; i++) {
    const struct page *page = (struct page *)file.data + i;
    if (page->checksum != page_checksum(page)) errx(1, "fatal: page %zu is corrupt", i);
    cache[i] = (struct cached_page){*page, *page};
  }
  free(file.data);
}

static void recover(void) {
  open_files();
  struct buffer journal = read_all(journal_fd);
  if (is_valid_journal(journal)) roll_back((struct journal_header *)journal.data);
  free(journal.data);
  // A header that reads as cleared may still be valid on disk, and would undo values that clients are about to read.
  // A sync alone is not enough, because Linux marks the header clean if an earlier sync failed.
  clear_journal();
  load_pages();
}

// Returns the text of a bucket after an additional newline, so that a newline precedes every key.
static struct buffer read_bucket(uint32_t bucket) {
  struct buffer text = {0};
  add_text(&text, "\n");
  for (size_t i = 0; i < page_count; i++) {
    if (cache[i].current.bucket == bucket) add_bytes(&text, cache[i].current.text, cache[i].current.used_bytes);
  }
  return text;
}

// Replaces the text of a bucket in the cache. A bucket gets new pages as needed, and keeps those that become empty.
static void write_bucket(uint32_t bucket, const char *text, size_t size) {
  for (size_t i = 0; i < page_count || size > 0; i++) {
    if (i == page_count) {
      cache = resize(cache, ++page_count * sizeof *cache);
      cache[i] = (struct cached_page){.current.bucket = bucket};
    }
    struct page *page = &cache[i].current;
    if (page->bucket != bucket) continue;
    page->used_bytes = size < TEXT_BYTES ? size : TEXT_BYTES;
    memcpy(page->text, text, page->used_bytes);
    text += page->used_bytes;
    size -= page->used_bytes;
  }
}

// Executes a request for /OPERATION/KEY[/VALUE[/EXPECTED]] on the cache, and queues the response.
static void execute(const char *request, struct buffer *response) {
  char operation[8] = "", key[128] = "", value[64], expected[64], prefix[132], head[80];
  int fields = sscanf(request, "%*s /%7[a-z]/%127[!-.0-~]/%63[-0-9]/%63[-0-9]", operation, key, value, expected);
  uint32_t bucket = checksum(key, strlen(key)) % BUCKETS;
  struct buffer text = read_bucket(bucket), edited = {0};
  size_t prefix_size = sprintf(prefix, "\n%s ", key), body_size = 0;
  char *line = strstr(text.data, prefix), *old = line ? line + prefix_size : text.data + text.size - 1;
  size_t old_size = strcspn(old, "\n");
  bool append = fields == 3 && strcmp(operation, "append") == 0, cas = fields == 4 && strcmp(operation, "cas") == 0;
  int status = 200;
  if (fields == 2 && strcmp(operation, "get") == 0) {
    status = line ? 200 : 404;
    body_size = old_size;
  } else if (cas && (strlen(expected) != old_size || memcmp(old, expected, old_size) != 0)) {
    status = 409;
  } else if (append || cas || (fields == 3 && strcmp(operation, "put") == 0)) {
    add_bytes(&edited, text.data, old - text.data + (append ? old_size : 0));
    add_text(&edited, !line ? prefix : append ? "," : "");
    add_text(&edited, value);
    add_text(&edited, old + old_size);
    write_bucket(bucket, edited.data + 1, edited.size - 1);
  } else {
    status = 400;
  }
  add_bytes(response, head, sprintf(head, "HTTP/1.1 %d \r\nContent-Length: %zu\r\n\r\n", status, body_size));
  add_bytes(response, old, body_size);
  free(text.data);
  free(edited.data);
}

// Returns false if the connection must be closed. Request bodies and pipelining are not supported.
static bool receive_request(int fd, struct client *client) {
  char block[MAX_REQUEST_BYTES];
  ssize_t count = read(fd, block, sizeof block);
  if (count <= 0) return count < 0 && errno == EAGAIN;
  add_bytes(&client->request, block, count);
  if (!strstr(client->request.data, "\r\n\r\n")) return client->request.size < MAX_REQUEST_BYTES;
  execute(client->request.data, &client->response);
  client->request.size = 0;
  return true;
}

// Returns false if the connection must be closed.
static bool send_response(int fd, struct client *client) {
  struct buffer *response = &client->response;
  ssize_t count = send(fd, response->data + client->sent_bytes, response->size - client->sent_bytes, MSG_NOSIGNAL);
  if (count < 0) return errno == EAGAIN;
  client->sent_bytes += count;
  if (client->sent_bytes == response->size) client->sent_bytes = response->size = 0;
  return true;
}

// Each round sends only responses from earlier rounds, whose changes are committed.
static void serve(int listener) {
  static struct pollfd sockets[1 + MAX_CLIENTS]; // The first is the listener.
  static struct client clients[1 + MAX_CLIENTS];
  for (int count = 1;; commit()) {
    sockets[0] = (struct pollfd){.fd = listener, .events = count <= MAX_CLIENTS ? POLLIN : 0};
    for (int i = 1; i < count; i++) sockets[i].events = clients[i].response.size > 0 ? POLLOUT : POLLIN;
    if (poll(sockets, count, -1) < 0 && errno != EINTR) err(1, "fatal: poll");
    for (int i = count - 1; i > 0; i--) {
      if (!sockets[i].revents) continue;
      if ((clients[i].response.size > 0 ? send_response : receive_request)(sockets[i].fd, &clients[i])) continue;
      close(sockets[i].fd);
      free(clients[i].request.data);
      free(clients[i].response.data);
      sockets[i] = sockets[--count];
      clients[i] = clients[count];
    }
    for (int fd; sockets[0].revents && count <= MAX_CLIENTS && (fd = accept4(listener, 0, 0, SOCK_NONBLOCK)) >= 0;) {
      sockets[count] = (struct pollfd){.fd = fd};
      clients[count++] = (struct client){0};
    }
  }
}

int main(int argc, char **argv) {
  if (argc != 3) errx(2, "arguments: PORT DATA_DIRECTORY");
  must(chdir(argv[2]), argv[2]);
  recover();
  struct sockaddr_in address = {
      .sin_family = AF_INET, .sin_port = htons(atoi(argv[1])), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  int listener = must(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), "socket");
  must(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)), "setsockopt");
  must(bind(listener, (struct sockaddr *)&address, sizeof address), "bind");
  must(listen(listener, SOMAXCONN), "listen");
  serve(listener);
}
