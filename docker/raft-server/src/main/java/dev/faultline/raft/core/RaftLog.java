package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.EntryLog;
import dev.faultline.raft.consensus.MemberChange;
import java.util.ArrayList;
import java.util.List;

/**
 * The Raft log of one node, including entries that are not yet durable (paper, section 5.3). Terms
 * never decrease along the log, so a term can be found by binary search.
 */
final class RaftLog extends EntryLog {

  /**
   * The wire size of an entry, excluding its command and origin name, rounded up. If it were
   * ignored, a batch of many tiny commands would be several times larger than the limit.
   */
  private static final int OVERHEAD_BYTES = 64;

  /** The configuration at the start of the log, followed by those that later entries introduced. */
  private final List<Configuration> configurations = new ArrayList<>();

  /**
   * Creates a log from recovered entries, which either follow the snapshot's last entry or overlap
   * with the snapshot.
   */
  RaftLog(long index, long term, Configuration configuration, List<Entry> durable) {
    super(index, term);
    configurations.add(configuration);
    int known = 0;
    if (!durable.isEmpty() && durable.getFirst().index() <= index) {
      // The term before the first entry is unknown, so the first entry serves as the log's
      // predecessor.
      restart(durable.getFirst().index(), durable.getFirst().term());
      known = 1;
    }
    durable.subList(known, durable.size()).forEach(this::append);
  }

  void append(Entry entry) {
    if (entry.index() != lastIndex() + 1 || entry.term() < lastTerm()) {
      throw new IllegalStateException(
          "entry %d of term %d cannot follow entry %d of term %d"
              .formatted(entry.index(), entry.term(), lastIndex(), lastTerm()));
    }
    entries.add(entry);
    Configuration newConfiguration = MemberChange.configurationOf(entry);
    if (newConfiguration != null && newConfiguration.index() > configuration().index()) {
      configurations.add(newConfiguration);
    }
  }

  /**
   * Returns the latest configuration in the log, whether committed or not (thesis, section 4.1).
   */
  Configuration configuration() {
    return configurations.getLast();
  }

  Configuration configurationAt(long index) {
    int position = configurations.size() - 1;
    while (position > 0 && configurations.get(position).index() > index) {
      position--;
    }
    return configurations.get(position);
  }

  @Override
  public void truncateFrom(long index) {
    super.truncateFrom(index);
    while (configuration().index() >= index) {
      configurations.removeLast();
    }
  }

  @Override
  public void compact(long index) {
    super.compact(index);
    while (configurations.size() > 1 && configurations.get(1).index() <= index) {
      configurations.removeFirst();
    }
  }

  /** Discards all entries, so that the log continues after a snapshot with the given metadata. */
  void restart(long index, long term, Configuration configuration) {
    restart(index, term);
    configurations.clear();
    configurations.add(configuration);
  }

  /**
   * Returns the last index of a batch that starts at {@code from} and fits in {@code maxBytes}. A
   * batch has at least one entry.
   */
  long batchEnd(long from, int maxBytes) {
    long sizeBytes = sizeBytes(entryAt(from));
    long end = from;
    while (end < lastIndex()) {
      sizeBytes += sizeBytes(entryAt(end + 1));
      if (sizeBytes > maxBytes) {
        break;
      }
      end++;
    }
    return end;
  }

  /**
   * Returns the first index whose term is at least {@code term}, or the last index plus one if
   * there is none.
   */
  long firstIndexOfTermAtLeast(long term) {
    int low = 0;
    int high = entries.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries.get(middle).term() < term) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return previousIndex() + 1 + low;
  }

  private static int sizeBytes(Entry entry) {
    return OVERHEAD_BYTES
        + switch (entry.payload()) {
          case Payload.NoOp() -> 0;
          case Payload.Command(ProposalId id, byte[] command) ->
              id.origin().name().length() + command.length;
        };
  }
}
