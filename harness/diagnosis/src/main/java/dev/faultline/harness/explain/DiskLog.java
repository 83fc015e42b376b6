package dev.faultline.harness.explain;

import static com.google.common.collect.Range.closedOpen;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.faultline.harness.ByteText;
import dev.faultline.harness.simulation.MachineEvent;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.TraceEvent.ByteRange;
import dev.faultline.harness.simulation.TraceEvent.FileLoss;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.results.explain.Explanation.LostFile;
import dev.faultline.results.explain.Explanation.Range;
import dev.faultline.results.text.NumberText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The file changes, syncs and power losses of a replay, in the order in which they began. */
final class DiskLog {

  private static final int MAX_SHOWN_RANGES = 3;
  private static final String SYNC = "sync";
  private static final String WRITE = "write";
  private static final String RENAME = "rename";

  /** The name that Linux shows for a file that was opened with O_TMPFILE. */
  private static final Pattern TMPFILE_NAME = Pattern.compile("(^|/)#\\d+");

  /** A change to a file, or a sync. */
  static final class Call {
    /** The position among all captured events. */
    final int order;

    final long nanos;
    final String node;

    /** The kind of call, such as {@code write}, {@code resize} or {@code sync}. */
    final String name;

    final String file;

    /** The offset of a write, or the new size after a resize. */
    final long offset;

    final long length;
    final List<StackFrame> stack;

    /** When a sync returned; null if it never did, or if this is not a sync. */
    @Nullable Long endNanos;

    boolean hasFailed;

    /** For a rename, the earlier name of {@link #file}. */
    private String oldName = "";

    private Call(Capture.Entry entry, String name, String file, long offset, long length) {
      this.order = entry.order();
      this.nanos = entry.nanos();
      this.node = entry.event().node();
      this.name = name;
      this.file = file;
      this.offset = offset;
      this.length = length;
      this.stack = entry.stack();
    }

    boolean isSync() {
      return name.equals(SYNC);
    }

    boolean isWrite() {
      return name.equals(WRITE);
    }

    boolean isRename() {
      return name.equals(RENAME);
    }

    private boolean changesName() {
      return isRename() || name.equals("create") || name.equals("remove");
    }

    private String directory() {
      int slash = file.lastIndexOf('/');
      return slash < 0 ? "." : file.substring(0, slash);
    }

    /** Returns whether this is a sync that had succeeded by the time {@code deadlineNanos}. */
    boolean hasSucceededBy(long deadlineNanos) {
      return endNanos != null && endNanos <= deadlineNanos && !hasFailed;
    }

    String describe() {
      return switch (name) {
        case WRITE ->
            "write %s, %s at offset %d".formatted(file, NumberText.count(length, "byte"), offset);
        case "resize" -> "resize %s to %s".formatted(file, NumberText.count(offset, "byte"));
        case RENAME -> "rename %s to %s".formatted(oldName, file);
        case SYNC ->
            endNanos == null
                ? "sync " + file + ", never returns"
                : "sync %s, %s at %s"
                    .formatted(file, hasFailed ? "fails" : "returns", NumberText.seconds(endNanos));
        default -> name + " " + file;
      };
    }
  }

  /**
   * The effect of a power loss on one file.
   *
   * @param change the first change that was lost, if it was observed
   * @param sync the first sync of the file after that change, which cannot have succeeded
   * @param writes the writes that were lost, in order
   * @param hadData false if the file was only preallocated with zeros, or had been removed
   */
  record Loss(
      LostFile file,
      Optional<Call> change,
      Optional<Call> sync,
      List<Call> writes,
      boolean hadData) {}

  /** A power loss of one node. */
  record PowerLoss(long nanos, String node, List<Loss> losses) {}

  private final List<Call> calls = new ArrayList<>();
  private final List<PowerLoss> powerLosses = new ArrayList<>();

  /** For each node, the index of its first call since its last power loss. */
  private final Map<String, Integer> firstSincePowerLoss = new LinkedHashMap<>();

  DiskLog(List<Capture.Entry> entries) {
    Map<String, Call> pendingSyncs = new LinkedHashMap<>();
    for (Capture.Entry entry : entries) {
      switch (entry.event()) {
        case TraceEvent.FileChanged change ->
            calls.add(
                new Call(entry, change.call(), change.file(), change.offset(), change.length()));
        case TraceEvent.FileRenamed rename -> {
          calls.add(new Call(entry, RENAME, rename.to(), 0, 0));
          calls.getLast().oldName = rename.from();
        }
        case TraceEvent.SyncBegan sync -> {
          calls.add(new Call(entry, SYNC, sync.file(), 0, 0));
          pendingSyncs.put(sync.node() + " " + sync.id(), calls.getLast());
        }
        case TraceEvent.SyncEnded end -> {
          Call sync = pendingSyncs.remove(end.node() + " " + end.id());
          if (sync != null) {
            sync.endNanos = entry.nanos();
            sync.hasFailed = !end.succeeded();
          }
        }
        case TraceEvent.PowerLost lost -> addPowerLoss(entry.nanos(), lost.node(), lost.files());
        case MachineEvent.LostPower lost ->
            addPowerLoss(
                entry.nanos(),
                lost.node(),
                lost.files().stream()
                    .filter(MachineEvent.SurvivingFile::isTorn)
                    .map(DiskLog::lostTail)
                    .toList());
        default -> {}
      }
    }
  }

  private static FileLoss lostTail(MachineEvent.SurvivingFile file) {
    ByteRange tail = new ByteRange(file.sizeBytes(), file.writtenBytes());
    return new FileLoss(
        file.name(), file.writtenBytes(), file.sizeBytes(), List.of(tail), new byte[0]);
  }

  List<Call> calls() {
    return calls;
  }

  List<PowerLoss> powerLosses() {
    return powerLosses;
  }

  /** Returns the calls of {@code node} that began in a closed interval. */
  List<Call> between(String node, long fromNanos, long toNanos) {
    return calls.stream()
        .filter(call -> call.node.equals(node) && fromNanos <= call.nanos && call.nanos <= toNanos)
        .toList();
  }

  /**
   * Returns whether a sync that began after {@code change}, and covers it, succeeded by a time. A
   * rename is also covered by a sync of its directory.
   */
  boolean isSyncedBy(Call change, long nanos) {
    String name = change.file;
    for (Call call : between(change.node, change.nanos, nanos)) {
      if (call.order <= change.order) {
        continue;
      }
      if (call.isRename()) {
        name = renamed(name, call.oldName, call.file).orElse(name);
      } else if (call.hasSucceededBy(nanos)
          && (call.file.equals(name)
              || (change.isRename() && call.file.equals(change.directory())))) {
        return true;
      }
    }
    return false;
  }

  /** Returns {@code path} after {@code from} became {@code to}; empty if it is not affected. */
  private static Optional<String> renamed(String path, String from, String to) {
    return (path + "/").startsWith(from + "/")
        ? Optional.of(to + path.substring(from.length()))
        : Optional.empty();
  }

  /** Returns the calls on the file that is finally named {@code file}, under any of its names. */
  private static List<Call> callsOn(String file, boolean hasData, List<Call> callsSincePowerLoss) {
    List<Call> latestFirst = new ArrayList<>();
    String name = file;
    for (Call call : callsSincePowerLoss.reversed()) {
      Optional<String> earlier =
          call.isRename() ? renamed(name, call.file, call.oldName) : Optional.empty();
      if (earlier.isPresent() || call.file.equals(name)) {
        latestFirst.add(call);
      }
      name = earlier.orElse(name);
    }
    // A file that appears with contents has probably been written through O_TMPFILE, and linked.
    if (hasData
        && !latestFirst.isEmpty()
        && latestFirst.getLast().name.equals("create")
        && latestFirst.stream().noneMatch(Call::isWrite)) {
      List<Call> before =
          callsSincePowerLoss.subList(0, callsSincePowerLoss.indexOf(latestFirst.getLast()));
      before.reversed().stream()
          .filter(call -> TMPFILE_NAME.matcher(call.file).find())
          .findFirst()
          .ifPresent(last -> latestFirst.addAll(callsOn(last.file, hasData, before).reversed()));
    }
    return latestFirst.reversed();
  }

  private void addPowerLoss(long nanos, String node, List<FileLoss> files) {
    boolean isRepeated = // A planned power loss reaches the disk once more after the kill.
        powerLosses.stream().anyMatch(other -> other.nanos == nanos && other.node.equals(node));
    if (isRepeated && files.isEmpty()) {
      return;
    }
    List<Call> callsSincePowerLoss =
        calls.subList(firstSincePowerLoss.getOrDefault(node, 0), calls.size()).stream()
            .filter(call -> call.node.equals(node))
            .toList();
    firstSincePowerLoss.put(node, calls.size());
    powerLosses.add(
        new PowerLoss(
            nanos,
            node,
            files.stream()
                .map(file -> attributeLossToCalls(file, callsSincePowerLoss, nanos))
                .toList()));
  }

  private static Loss attributeLossToCalls(
      FileLoss file, List<Call> callsSincePowerLoss, long powerLossNanos) {
    List<Call> fileCalls = callsOn(file.file(), file.sizeBefore() > 0, callsSincePowerLoss);
    int durable = 0;
    for (int i = 0; i < fileCalls.size(); i++) {
      durable = fileCalls.get(i).hasSucceededBy(powerLossNanos) ? i + 1 : durable;
    }
    List<Call> unsynced = fileCalls.subList(durable, fileCalls.size());
    boolean mayHaveLostName = !isExplainedByWrites(file, unsynced);
    // A later sync does not save data whose sync has failed, so then look further back.
    Optional<Call> change =
        unsynced.stream()
            .filter(call -> isUndoneBy(call, file))
            .filter(call ->
                !call.changesName()
                    || (mayHaveLostName
                        && !isDirectorySyncedAfter(call, callsSincePowerLoss, powerLossNanos)))
            .findFirst()
            .or(() ->
                fileCalls.reversed().stream()
                    .filter(call -> call.isWrite() && isUndoneBy(call, file))
                    .filter(_ -> fileCalls.stream().anyMatch(call -> call.hasFailed))
                    .findFirst());
    Optional<Call> sync =
        fileCalls.stream()
            .skip(change.map(fileCalls::indexOf).orElse(durable))
            .filter(call -> call.isSync() && !call.hasSucceededBy(powerLossNanos))
            .findFirst();
    LostFile lost =
        new LostFile(
            file.file(),
            file.sizeBefore(),
            file.sizeAfter(),
            file.ranges().stream().map(range -> new Range(range.from(), range.to())).toList(),
            ByteText.of(file.sample()),
            change.map(call -> call.nanos).orElse(null),
            sync.map(call -> call.nanos).orElse(null),
            describe(file) + describeLostChangeAndSync(file.file(), change, sync));
    List<Call> writes =
        fileCalls.stream()
            .skip(change.map(fileCalls::indexOf).orElse(durable))
            .filter(call -> call.isWrite() && isUndoneBy(call, file))
            .toList();
    boolean beginsWithZeros =
        file.sample().length > 0 && Arrays.equals(file.sample(), new byte[file.sample().length]);
    return new Loss(lost, change, sync, writes, file.sizeBefore() >= 0 && !beginsWithZeros);
  }

  /** Returns whether the file still exists, and lost only bytes that these calls wrote. */
  private static boolean isExplainedByWrites(FileLoss file, List<Call> calls) {
    RangeSet<Long> unexplained = TreeRangeSet.create();
    file.ranges().forEach(range -> unexplained.add(closedOpen(range.from(), range.to())));
    calls.stream()
        .filter(Call::isWrite)
        .forEach(call -> unexplained.remove(closedOpen(call.offset, call.offset + call.length)));
    return file.sizeAfter() >= 0
        && file.sizeAfter() <= file.sizeBefore()
        && !file.ranges().isEmpty()
        && unexplained.isEmpty();
  }

  private static boolean isDirectorySyncedAfter(Call change, List<Call> calls, long deadlineNanos) {
    return calls.stream()
        .anyMatch(call ->
            call.order > change.order
                && call.file.equals(change.directory())
                && call.hasSucceededBy(deadlineNanos));
  }

  private static boolean isUndoneBy(Call call, FileLoss fileLoss) {
    if (call.isWrite()) {
      return fileLoss.ranges().stream()
          .anyMatch(range -> call.offset < range.to() && range.from() - call.offset < call.length);
    }
    return switch (call.name) {
      case "create" -> fileLoss.sizeAfter() < 0;
      case "resize" -> fileLoss.sizeAfter() != fileLoss.sizeBefore();
      default -> !call.isSync();
    };
  }

  private static String describe(FileLoss file) {
    if (file.sizeAfter() < 0) {
      return "%s (%s) no longer exists."
          .formatted(file.file(), NumberText.count(file.sizeBefore(), "byte"));
    }
    if (file.sizeBefore() < 0) {
      return file.file() + " had been removed or renamed, and exists again.";
    }
    long lostBytes = file.ranges().stream().mapToLong(range -> range.to() - range.from()).sum();
    String ranges =
        file.ranges().stream()
            .limit(MAX_SHOWN_RANGES)
            .map(range -> "[" + range.from() + ", " + range.to() + ")")
            .collect(Collectors.joining(", "));
    String size =
        "Its size went from %d to %d bytes.".formatted(file.sizeBefore(), file.sizeAfter());
    return file.ranges().isEmpty()
        ? file.file() + " has its earlier size. " + size
        : "%s lost %s at offsets %s%s.%s"
            .formatted(
                file.file(),
                NumberText.count(lostBytes, "byte"),
                ranges,
                file.ranges().size() > MAX_SHOWN_RANGES ? " and more" : "",
                file.sizeBefore() == file.sizeAfter() ? "" : " " + size);
  }

  private static String describeLostChangeAndSync(
      String file, Optional<Call> change, Optional<Call> sync) {
    String first =
        change
            .map(call ->
                " The first lost change is a %s at %s s%s."
                    .formatted(
                        call.name,
                        NumberText.seconds(call.nanos),
                        call.isRename() || call.file.equals(file)
                            ? ""
                            : ", when the file was named " + call.file))
            .orElse("");
    return first
        + sync.map(call ->
                " A sync of the file began at %s s, and %s."
                    .formatted(
                        NumberText.seconds(call.nanos),
                        call.hasFailed ? "failed" : "had not returned"))
            .or(() ->
                change.map(call ->
                    call.isRename()
                        ? " A rename requires a sync of its directory."
                        : " No sync of the file had begun since."))
            .orElse("");
  }
}
