# Bugs that other Raft servers had, as small changes to the bundled one. `./faultline evidence planted` hunts for each.
#
# in: the source below docker/raft-server/src/main/java/dev/faultline/raft
# text: occurs there exactly once, and becomes what follows; nothing if that is missing

# ---- elections

longer-log-wanted:
  what: Votes for a candidate whose log ends in a later term only if that log is as long as its own.
  known: https://github.com/hashicorp/raft/pull/95
  in: core/Elections.java
  text: return candidate.lastLogTerm() > log.lastTerm()
  becomes: return (candidate.lastLogTerm() > log.lastTerm() && candidate.lastLogIndex() >= log.lastIndex())

pre-vote-from-behind:
  what: A node of an earlier term says in that term that it would vote, which the candidate does not count.
  known: https://github.com/canonical/raft/issues/279
  in: core/Elections.java
  text: 'long term = would ? request.term() : replica.term();'
  becomes: 'long term = would ? replica.term() + 1 : replica.term();'

silent-to-old-leader:
  what: A node that is ahead of a leader in its term does not tell it so, and follows nobody.
  known: https://github.com/etcd-io/etcd/pull/5468
  in: core/RaftCore.java
  text: replica.send(from, new RaftMessage.AppendResponse(term, false, 0, 0, 0, request.round()));
  becomes: '{}'

# ---- replication

commit-index-falls:
  what: A follower takes an earlier commit index from a request that comes late.
  known: https://github.com/wenweihu86/raft-java/issues/54
  in: core/Replica.java
  text: commitIndex = Math.max(commitIndex, index);
  becomes: commitIndex = index;

stop-at-older-term:
  what: A leader that looks for entries to commit stops at the first one of an earlier term.
  known: https://github.com/zhebrak/raftos/pull/30
  in: core/Replica.java
  text: return log.termAt(index) == term()
  becomes: return log.termAt(commitIndex + 1) == term()

no-answer-before-snapshot:
  what: A follower leaves a request alone that begins before its snapshot, so that the leader sends it again and again.
  known: https://github.com/scylladb/scylladb/issues/9552
  in: core/Following.java
  text: if (!follows(request)) {
  becomes: |-
    if (request.prevLogIndex() < replica.log.previousIndex()) {
      return;
    }
    if (!follows(request)) {

window-stays-full:
  what: A leader counts an acknowledged request as under way, and sends no more where few may be.
  known: https://github.com/sofastack/sofa-jraft/issues/460
  in: core/Progress.java
  text: inflight.getFirst() <= matchIndex
  becomes: inflight.getFirst() < matchIndex

refusal-names-log-end:
  what: A follower whose entry differs names the end of its log as the place, however long that is.
  known: https://github.com/cubefs/cubefs/pull/2428
  in: core/Following.java
  text: conflictIndex = log.firstIndexOfTermAtLeast(conflictTerm);
  becomes: conflictIndex = log.lastIndex() + 1;

# ---- snapshots

members-from-before-snapshot:
  what: A follower that takes a snapshot keeps the members that it knew before.
  known: https://github.com/apache/ratis/pull/253
  in: core/Replica.java
  text: log.restart(snapshot.index(), termBefore(snapshot), membersOf(snapshot));
  becomes: log.restart(snapshot.index(), termBefore(snapshot), configuration());

snapshot-sent-once:
  what: A leader waits for ever for a follower that began anew while it was sent a snapshot.
  known: https://github.com/etcd-io/etcd/issues/10225
  in: node/SnapshotSender.java
  text: '} else if (nowNanos - transfer.sentNanos < transfer.retransmitTimeoutNanos()) {'
  becomes: '} else {'

snapshot-cuts-newer-entries:
  what: A snapshot that stands for the beginning of a follower's log takes the place of all of it.
  known: https://github.com/camunda/camunda/issues/6092
  in: core/RaftCore.java
  text: if (isNews && log.matches(snapshot.index(), snapshot.term())) {
  becomes: if (isNews && log.matches(snapshot.index(), snapshot.term()) && snapshot.index() == log.lastIndex()) {

snapshot-not-synced:
  what: A snapshot gets its name, and the log is cut, before its contents are on the disk.
  known: https://github.com/hashicorp/raft/issues/229
  in: log/SnapshotWriter.java
  text: file.sync();

snapshot-ahead-of-log:
  what: A node does not start if its power failed after it had taken a snapshot and before its log went on from there.
  known: https://github.com/canonical/raft/issues/199
  in: log/LogStorage.java
  text: boolean logContinuesSnapshot = snapshot == null || replay.continueFrom(snapshot);
  becomes: |-
    if (snapshot != null && snapshot.index() > replay.lastIndex()) {
      throw new IOException("the log ends before the snapshot");
    }
    boolean logContinuesSnapshot = snapshot == null || replay.continueFrom(snapshot);

# ---- restart

torn-write-refused:
  what: A node does not start if its power failed in the middle of a write.
  known: https://github.com/etcd-io/etcd/issues/5230
  in: log/SegmentReader.java
  text: if (!last) {
  becomes: if (!last || !endsAt(offset)) {

replaced-entries-return:
  what: A node that starts again has entries that others had taken the place of, if a snapshot stands for the first of those.
  known: https://github.com/etcd-io/etcd/issues/22442
  in: log/LogReplay.java
  text: restart(entry.index() - 1, UNKNOWN);
  becomes: if (entry.index() >= 0) return;

# ---- members

members-of-removed-entry:
  what: A node keeps to a change of members that was cut off its log.
  known: https://github.com/camunda/camunda/issues/57393
  in: core/RaftLog.java
  text: while (configuration().index() >= index) {
  becomes: while (index < 0) {

snapshot-with-latest-members:
  what: A snapshot has the members of a change that is not committed yet.
  known: https://github.com/canonical/raft/issues/250
  in: requests/Participant.java
  text: new Remembered(term(), known, appliedConfiguration())
  becomes: new Remembered(term(), known, configuration())

change-under-way-forgotten:
  what: A new leader does not follow the change of members that its predecessor has begun.
  known: https://github.com/eBay/NuRaft/pull/67
  in: core/Leader.java
  text: follow(replica.configuration(), log.lastIndex() + 1);
  becomes: follow(replica.appliedConfiguration(), log.lastIndex() + 1);

unaware-voter-refuses:
  what: A member that does not know yet that it has got a vote refuses it to all candidates.
  known: https://github.com/etcd-io/etcd/pull/10998
  in: core/Elections.java
  text: return !replica.configuration().members().isEmpty();
  becomes: return replica.counts(replica.self());

hand-over-without-end:
  what: A leader that is to make way for a node takes no writes any more, however long that node is away.
  known: https://github.com/databendlabs/openraft/issues/1747
  in: core/Reconfiguration.java
  text: if (leader.hasAll(successor) || transferDeadlineNanos <= replica.nowNanos()) {
  becomes: if (leader.hasAll(successor)) {

# ---- reads

one-read-answered:
  what: Of all reads that a round of heartbeats has confirmed a leader answers the last one.
  known: https://github.com/tikv/tikv/issues/4071
  in: requests/ReadRounds.java
  text: .forEach(read -> responder.respond(
  becomes: .stream().skip(batch.waiters().size() - 1).forEach(read -> responder.respond(

read-numbers-used-again:
  what: A node that starts again numbers its reads as before, and takes a late answer for that to another read.
  known: https://github.com/antflydb/antfly/pull/599
  in: requests/ReadTable.java
  text: lastWireToken = incarnation << COUNTER_BITS;
  becomes: lastWireToken = 0;

# ---- leases

renewed-lease-ends:
  what: A lease ends that was renewed while its end was under way.
  known: https://github.com/etcd-io/etcd/issues/14758
  in: etcd/LeaseExecutor.java
  text: 'return revoke(lease == null || lease.renewalIndex() != expiry.renewalIndex() ? null : lease);'
  becomes: return revoke(lease);

lease-ended-once:
  what: A leader that has failed to end a lease does not try again.
  known: https://github.com/etcd-io/etcd/issues/10686
  in: lease/Leases.java
  text: lease.retryNanos = dueNanos;
  becomes: lease.retryNanos = Long.MAX_VALUE;

lease-without-keys:
  what: A node that goes on from a snapshot does not know which keys belong to a lease.
  known: https://github.com/etcd-io/etcd/pull/6098
  in: etcd/StoredContents.java
  text: leases.attachKeys(store);

# ---- watches

snapshot-wakes-no-watcher:
  what: Watchers are not told what a snapshot has brought.
  known: https://github.com/etcd-io/etcd/issues/8411
  in: etcd/KvStateMachine.java
  text: 'publish(policy.keeps(Rule.RESTORE_REVISION) ? restored : restored.atNewestKey());'
  becomes: 'snapshot = policy.keeps(Rule.RESTORE_REVISION) ? restored : restored.atNewestKey();'

progress-before-events:
  what: A watcher is told that it has got everything up to a revision before it has.
  known: https://github.com/etcd-io/etcd/issues/15220
  in: etcd/WatchStream.java
  text: if (progressRequested && watchers.values().stream().allMatch(watch -> watch.isAt(revision))) {
  becomes: if (progressRequested) {

future-watch-sees-past:
  what: A watch from a revision that a node has not reached yet begins with the next one that it gets.
  known: https://github.com/etcd-io/etcd/issues/20221
  in: etcd/WatchStream.java
  text: watchers.put(id, new Watcher(range, request, first));
  becomes: watchers.put(id, new Watcher(range, request, Math.min(first, revision + 1)));

# ---- compaction and transactions

compacted-change-lost:
  what: A watch from the oldest revision that is kept lacks what that one has changed.
  known: https://github.com/etcd-io/etcd/issues/18089
  in: kv/KvSnapshot.java
  text: Change.since(newest, oldest)
  becomes: Change.since(newest, oldest + 1)

old-read-in-transaction:
  what: Whether a transaction reads a revision that is gone shows only while it is carried out.
  known: https://github.com/etcd-io/etcd/issues/14110
  in: etcd/Executor.java
  text: op.getRequestRange().getRevision() != 0
  becomes: op.getRequestRange().getRevision() < 0

# ==== Twelve more, written without a look at the judges, and after these were made.

# ---- elections

pre-vote-counts-as-vote:
  what: A candidate counts a late answer that a node would vote for it as that node's vote.
  known: https://github.com/canonical/raft/issues/196
  in: core/Elections.java
  text: '? replica.role() == Role.PRE_CANDIDATE && response.term() == replica.term() + 1'
  becomes: |-
    ? (replica.role() == Role.PRE_CANDIDATE && response.term() == replica.term() + 1)
        || (replica.role() == Role.CANDIDATE && response.term() == replica.term())

silent-to-old-candidate:
  what: A node does not answer one that asks for votes in an earlier term, which so never learns the term in which it could win.
  known: https://github.com/etcd-io/etcd/issues/8243
  in: core/RaftCore.java
  text: replica.send(from, new RaftMessage.VoteResponse(term, false, request.preVote()));
  becomes: '{}'

# ---- replication

leader-counts-unwritten-copy:
  what: A leader counts its own copy of an entry for a majority before that is on its disk.
  known: https://github.com/deventlab/d-engine/issues/329
  in: core/Leader.java
  text: reachedByQuorum(progress -> progress.matchIndex, replica.durability.durableIndex());
  becomes: reachedByQuorum(progress -> progress.matchIndex, log.lastIndex());

forgotten-entries-taken-for-new:
  what: A follower takes entries of a late request for new ones if its snapshot has replaced them already.
  known: https://github.com/RedisLabs/raft/issues/49
  in: core/Following.java
  text: if (entry.index() <= log.previousIndex()
  becomes: if (entry.index() <= 0

# ---- snapshots

snapshot-with-later-term:
  what: A snapshot names the term that its node is in as that of its last entry, which may be of an earlier one.
  known: https://github.com/ArcadeData/arcadedb/pull/5356
  in: requests/Participant.java
  text: new Snapshot(appliedIndex, log.termAt(appliedIndex), remembered, contents)
  becomes: new Snapshot(appliedIndex, term(), remembered, contents)

# ---- restart

new-file-without-state:
  what: A new file of the log does not begin with the term and the vote, so that these go when the older files are removed.
  known: https://github.com/etcd-io/etcd/issues/1826
  in: log/LogStorage.java
  text: return List.of(new LogRecord.Boot(self, incarnation), new LogRecord.State(state), written);
  becomes: return List.of(new LogRecord.Boot(self, incarnation), written);

writes-behind-torn-write:
  what: A node goes on writing behind what an interrupted write has left, and cannot read its log at the start after that.
  known: https://github.com/neo4j/neo4j/pull/8726
  in: log/SegmentDirectory.java
  text: file.truncate(end);
  becomes: |-
    if (reader.endsAt(end)) {
      file.truncate(end);
    } else {
      end = file.sizeBytes();
    }

# ---- members

answer-of-former-member:
  what: A leader takes a late answer of a removed member for one of the new member of that name, and believes that it has those entries.
  known: https://github.com/tikv/raft-rs/issues/571
  in: core/Leader.java
  text: response.isToEarlierTerm() || response.round() < progress.firstRound
  becomes: response.isToEarlierTerm()

restart-forgets-logged-members:
  what: A node that starts again goes by the members that it knows to be committed, and overlooks the changes in its log.
  known: https://github.com/camunda/camunda/issues/57386
  in: core/RaftLog.java
  text: durable.subList(known, durable.size()).forEach(this::append);
  becomes: entries.addAll(durable.subList(known, durable.size()));

# ---- reads

read-joins-earlier-round:
  what: A read that comes while a round of heartbeats is under way joins it, and gets the commit index from before it came.
  known: https://github.com/tikv/tikv/pull/7995
  in: requests/ReadRounds.java
  text: arrived.add(new Waiter(origin, token));
  becomes: '(inFlight.isEmpty() ? arrived : inFlight.getLast().waiters()).add(new Waiter(origin, token));'

# ---- leases

ended-lease-outlives-snapshot:
  what: A follower that takes a snapshot keeps the leases that have ended while it was behind.
  known: https://github.com/etcd-io/etcd/pull/4747
  in: etcd/KvStateMachine.java
  text: leases.clear();

# ---- watches

restored-deletion-lost:
  what: A node that goes on from a snapshot does not tell watchers what the oldest revision that is kept has deleted.
  known: https://github.com/etcd-io/etcd/pull/19188
  in: kv/KvLoader.java
  text: newest = new Change(now, null, newest);
  becomes: 'newest = now.getVersion() == 0 ? newest : new Change(now, null, newest);'
