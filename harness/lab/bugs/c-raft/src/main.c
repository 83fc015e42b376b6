/* A Raft key-value store for the bug benchmark. It is correct when every call of bug() returns false. */
#include "canary.h"
#include "http.h"
#include "net.h"
#include "raft.h"
#include <err.h>

static int positive(const char *text) {
  int number = atoi(text);
  if (number <= 0) errx(2, "not a positive number: %s", text);
  return number;
}

int main(int argc, char **argv) {
  if (argc != 9) errx(2, "arguments: INDEX DATA CLIENT PEER CLUSTER HEARTBEAT_MS ELECTION_MS SNAPSHOT_EVERY");
  bug("", false); /* Every process calls the canary, so function coverage does not reveal a bug. */
  RaftConfig config = {.self = positive(argv[1]), .heartbeat_ms = positive(argv[6]), .election_ms = positive(argv[7]),
                       .snapshot_every = positive(argv[8]), .on_applied = http_on_applied};
  storage_open(argv[2]);
  config.nodes = net_open(argv[3], argv[4], argv[5], MAX(5 * config.election_ms, 3000));
  if (config.self > config.nodes) errx(2, "the cluster has no node %d", config.self);
  fprintf(stderr, "recovered term %lu, snapshot %lu, log %lu\n", storage.term, storage.snapshot_index, storage.last);
  raft_start(config);
  for (;;) {
    raft_step(net_poll(raft_timeout_ms()));
    http_read_requests();
    bool sync_late =
        raft.role == FOLLOWER && !storage.unsynced_vote && bug("ack-before-sync", storage.unsynced_entries);
    if (!sync_late) storage_sync();
    raft_advance();
    http_finish_requests();
    net_flush();
    if (sync_late) storage_sync();
  }
}
