package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.TraceEvent.ByteRange;
import dev.faultline.harness.simulation.TraceEvent.FileLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** The events of one node happen one second apart, starting at 0. */
class DiskLogTest {

  private static final long SECOND = 1_000_000_000;

  private final List<Capture.Entry> entries = new ArrayList<>();

  private long now() {
    return entries.size() * SECOND;
  }

  private void add(TraceEvent event) {
    entries.add(new Capture.Entry(entries.size(), now(), event, List.of(), null));
  }

  private void write(String file) {
    add(new TraceEvent.FileChanged(now(), "n1", "write", file, 0, 10));
  }

  private void rename(String from, String to) {
    add(new TraceEvent.FileRenamed(now(), "n1", from, to));
  }

  private void sync(String file) {
    long id = entries.size();
    add(new TraceEvent.SyncBegan(now(), "n1", id, file));
    add(new TraceEvent.SyncEnded(now(), "n1", id, true));
  }

  private String lose(String file) {
    FileLoss loss = new FileLoss(file, 10, 0, List.of(new ByteRange(0, 10)), new byte[0]);
    add(new TraceEvent.PowerLost(now(), "n1", List.of(loss)));
    return new DiskLog(entries).powerLosses().getFirst().losses().getFirst().file().summary();
  }

  @Test
  void aLostWriteIsFoundUnderEarlierNamesOfTheFile() {
    write("state"); // The rename replaces this file.
    write("tmp");
    rename("tmp", "next");
    rename("next", "state");

    assertThat(lose("state"))
        .contains("The first lost change is a write at 1.000 s, when the file was named tmp.");
  }

  @Test
  void aLostWriteIsFoundUnderAnEarlierNameOfTheDirectory() {
    write("1.tmp2/state");
    write("1.tmp/state");
    rename("1.tmp", "1");

    assertThat(lose("1/state")).contains("write at 1.000 s, when the file was named 1.tmp/state.");
  }

  @Test
  void ifTheContentsWereSyncedTheRenameIsTheLostChange() {
    write("tmp");
    sync("tmp");
    rename("tmp", "state");

    assertThat(lose("state")).contains("The first lost change is a rename at 3.000 s.");
  }

  /**
   * A file is renamed into place and then appended to, with random syncs. The test chooses a change
   * that no sync covers, and reports the effect of losing it.
   */
  @RepeatedTest(60)
  void theFirstLostChangeIsOneThatThePowerLossUndid(RepetitionInfo repetition) {
    SplittableRandom random = new SplittableRandom(repetition.getCurrentRepetition());
    String directory = random.nextBoolean() ? "." : "wal";
    String prefix = directory.equals(".") ? "" : directory + "/";
    boolean isCreationSynced = random.nextBoolean();
    add(new TraceEvent.FileChanged(now(), "n1", "create", prefix + "tmp", 0, 0));
    if (isCreationSynced) {
      sync(directory);
    }
    int size = 10 * random.nextInt(3);
    if (size > 0) {
      add(new TraceEvent.FileChanged(now(), "n1", "write", prefix + "tmp", 0, size));
    }
    sync(prefix + "tmp");
    long renameNanos = now();
    rename(prefix + "tmp", prefix + "log");
    boolean isRenameSynced = random.nextBoolean();
    if (isRenameSynced) {
      sync(directory);
    }
    int appends = random.nextInt(1, 5);
    int keptAppends = random.nextInt(appends);
    long firstLostAppendNanos = now() + keptAppends * SECOND;
    for (int i = 0; i < appends; i++) {
      add(new TraceEvent.FileChanged(now(), "n1", "write", prefix + "log", size + 10 * i, 10));
    }
    int written = size + 10 * appends;
    boolean losesRename = !isRenameSynced && random.nextBoolean();
    int kept = losesRename ? -1 : size + 10 * keptAppends;
    List<ByteRange> ranges = List.of(new ByteRange(Math.max(0, kept), written));
    FileLoss loss = new FileLoss(prefix + "log", written, kept, ranges, new byte[] {1});
    add(new TraceEvent.PowerLost(now(), "n1", List.of(loss)));

    DiskLog.Loss explained = new DiskLog(entries).powerLosses().getFirst().losses().getFirst();

    assertThat(explained.change().map(call -> call.nanos))
        .contains(losesRename ? renameNanos : firstLostAppendNanos);
  }

  @Test
  void aCreationIsNotLostIfItsDirectoryWasSynced() {
    add(new TraceEvent.FileChanged(now(), "n1", "create", "tmp", 0, 0));
    sync(".");
    rename("tmp", "state");
    add(
        new TraceEvent.PowerLost(
            now(), "n1", List.of(new FileLoss("state", 0, -1, List.of(), new byte[0]))));

    assertThat(new DiskLog(entries).powerLosses().getFirst().losses().getFirst().file().summary())
        .contains("The first lost change is a rename");
  }

  @Test
  void aSyncUnderTheNewNameCoversEarlierWrites() {
    write("tmp");
    write("other");
    rename("tmp", "state");
    sync("state");
    DiskLog log = new DiskLog(entries);

    assertThat(log.isSyncedBy(log.calls().get(0), now())).isTrue();
    assertThat(log.isSyncedBy(log.calls().get(0), 3 * SECOND)).isFalse();
    assertThat(log.isSyncedBy(log.calls().get(1), now())).isFalse();
  }
}
