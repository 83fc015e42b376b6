package dev.faultline.harness.crash;

import static dev.faultline.checkers.faults.FileSystemType.BTRFS;
import static dev.faultline.checkers.faults.FileSystemType.EXT4;
import static dev.faultline.checkers.faults.FileSystemType.POSIX;
import static dev.faultline.checkers.faults.FileSystemType.XFS;
import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.nemeses.CrashState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Chooses what one power loss leaves of a disk, and says on which file systems that can happen. */
final class PowerLoss {

  /** A random outcome is drawn again if the run's file systems cannot produce it. */
  private static final int MAX_ATTEMPTS = 20;

  private final Journal journal;
  private final List<NameChange> names;
  private final Map<Long, UnsyncedFile> files;
  private final RandomGenerator random;

  private NameOutcome keptNames = new NameOutcome(List.of(), change -> true);
  private final Map<Long, FileOutcome> outcomes = new LinkedHashMap<>();

  /** Whether all mapped pages are lost; empty if each may be. */
  private Optional<Boolean> losesMappedPages = Optional.empty();

  /** Creates a power loss for the dirty {@code files}, which are keyed by inode number. */
  PowerLoss(
      Journal journal,
      List<NameChange> names,
      Map<Long, UnsyncedFile> files,
      RandomGenerator random) {
    this.journal = journal;
    this.names = names;
    this.files = files;
    this.random = random;
  }

  // Choosing.

  /** Chooses a state that is possible on a file system of the run, which it may narrow down. */
  void chooseAtRandom(CrashRules rules, boolean losesAll) throws IOException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      FileSystemType type =
          rules.losesSyncedRenames && random.nextBoolean()
              ? POSIX
              : List.copyOf(rules.candidates).get(random.nextInt(rules.candidates.size()));
      if (losesAll) {
        loseAll(type);
      } else {
        loseSome(type, rules.reordersWrites);
      }
      if (narrowDown(rules) || type == POSIX) {
        return;
      }
    }
    keepMetadata(journal.mark(), change -> true);
    outcomes.values().forEach(FileOutcome::keepAll);
  }

  /** Limits the run to the file systems that can leave the chosen state, if it has such. */
  private boolean narrowDown(CrashRules rules) {
    Set<FileSystemType> possible = EnumSet.copyOf(rules.candidates);
    losses().forEach(loss -> possible.retainAll(loss.fileSystems()));
    if (!possible.isEmpty()) {
      rules.candidates.retainAll(possible);
    }
    return !possible.isEmpty();
  }

  /**
   * Chooses a state that {@link CrashModel#exposure} has listed. If no file system can leave it, or
   * not the one that the user has named, the nearest possible state is chosen.
   */
  void choose(CrashState state, CrashRules rules) throws IOException {
    choose(state);
    if (narrowDown(rules)
        || (rules.model.fileSystems().size() > 1
            && (state == CrashState.POSIX_NAMES
                || !new DiskLosses(losses()).fileSystems().isEmpty()))) {
      return;
    }
    choose(state == CrashState.OLD_DATA ? CrashState.ZEROS : CrashState.OLD_DATA);
    if (state.losesNames() || !narrowDown(rules)) {
      chooseAtRandom(rules, /* losesAll= */ true);
    }
  }

  private void choose(CrashState state) throws IOException {
    keepMetadata(journal.mark(), change -> true);
    losesMappedPages = Optional.of(state != CrashState.TORN_WRITE);
    switch (state) {
      case OLD_DATA -> {}
      case OLD_NAMES -> loseAll(EXT4);
      case BTRFS_NAMES -> loseAll(BTRFS);
      case POSIX_NAMES -> loseAll(POSIX);
      case ZEROS -> outcomes.values().forEach(FileOutcome::keepAllSizes);
      case LAST_WRITE -> lastWritten().ifPresent(FileOutcome::keepLastWrite);
      case TORN_WRITE -> {
        Optional<FileOutcome> last = lastWritten();
        last.ifPresent(FileOutcome::keepAll);
        if (last.isPresent() && last.get().file.canTearWrite(/* losesPower= */ true)) {
          boolean crossesBlock = last.get().file.canTearWrite(/* losesPower= */ false);
          last.get().tearLastWrite(random, crossesBlock ? BLOCK_BYTES : DataFile.SECTOR_BYTES);
        }
      }
    }
  }

  /** Keeps everything but the end of the latest write to {@code file}. */
  void tear(UnsyncedFile file) throws IOException {
    keepMetadata(journal.mark(), change -> true);
    for (FileOutcome outcome : outcomes.values()) {
      outcome.keepAll();
      if (outcome.file == file) {
        outcome.tearLastWrite(random, file.log().getLast().atomicBytes());
      }
    }
  }

  private Optional<FileOutcome> lastWritten() {
    return outcomes.values().stream().filter(each -> each.file.hasLatestChange()).findFirst();
  }

  private void loseAll(FileSystemType type) throws IOException {
    keepMetadata(journal.committedMark(type), change -> survives(change, type, 0));
    losesMappedPages = Optional.of(true);
  }

  private void loseSome(FileSystemType type, boolean reorders) throws IOException {
    long committed = journal.committedMark(type);
    long mark =
        switch (random.nextInt(4)) {
          case 0 -> committed;
          case 1 -> randomMark(committed);
          default -> journal.mark();
        };
    boolean keepsLoggedNames = type == POSIX && random.nextBoolean();
    keepMetadata(
        mark,
        change ->
            survives(change, type, mark)
                || (keepsLoggedNames
                    && journal.mayBeLogged(change.sequence)
                    && random.nextBoolean()));
    boolean isInOrder = random.nextBoolean();
    for (FileOutcome outcome : outcomes.values()) {
      if (isInOrder) {
        outcome.keepPrefix(random, mark, type != BTRFS);
      } else {
        outcome.keepScattered(random, mark, type != BTRFS, reorders);
      }
    }
  }

  /** Returns whether a file system that has committed up to {@code mark} keeps a change. */
  private boolean survives(NameChange change, FileSystemType type, long mark) {
    return change.sequence < mark
        || change.isDurableOn(type, journal)
        || (type == BTRFS && change.loggedWith >= mark);
  }

  /** Returns the number of a random change that is not yet committed. */
  private long randomMark(long committed) {
    List<Long> marks = new ArrayList<>(List.of(journal.mark()));
    names.forEach(change -> marks.add(change.sequence));
    files.values().forEach(file -> file.log().forEach(change -> marks.add(change.sequence())));
    marks.removeIf(mark -> mark < committed);
    Collections.sort(marks);
    return marks.get(random.nextInt(marks.size()));
  }

  /** Starts over, with the selected names and the resizes before {@code mark}, but no data. */
  private void keepMetadata(long mark, Predicate<NameChange> isKept) throws IOException {
    keptNames = new NameOutcome(names, isKept);
    for (Map.Entry<Long, UnsyncedFile> file : files.entrySet()) {
      outcomes.put(file.getKey(), new FileOutcome(file.getValue(), mark));
    }
  }

  // Describing.

  /** Returns whether a file has a name after the power loss. */
  private boolean isVisible(long inode, UnsyncedFile file) {
    return keptNames.hasName(inode, !file.file().isDeleted);
  }

  private List<DiskLoss> losses() {
    List<FileOutcome> visible = new ArrayList<>();
    outcomes.forEach((inode, outcome) -> {
      if (isVisible(inode, outcome.file)) {
        visible.add(outcome);
      }
    });
    List<NameChange> lostNames = keptNames.visibleLosses();
    Map<FileSystemType, Long> marks = new EnumMap<>(FileSystemType.class);
    for (FileSystemType type : List.of(EXT4, XFS, BTRFS)) {
      marks.put(type, requiredMark(type, visible, lostNames));
    }

    List<DiskLoss> losses = new ArrayList<>();
    for (NameChange change : lostNames) {
      Set<FileSystemType> types = canLose(change.sequence, marks);
      types.removeAll(change.syncedOn);
      DiskLoss.Kind kind =
          switch (change.kind) {
            case CREATE, LINK -> DiskLoss.Kind.CREATION;
            case REMOVE -> DiskLoss.Kind.REMOVAL;
            case RENAME, EXCHANGE -> DiskLoss.Kind.RENAME;
          };
      losses.add(
          change.hasDurableTarget
              ? new DiskLoss(
                  DiskLoss.Kind.REMOVAL, change.entries.getFirst().name().toString(), types)
              : new DiskLoss(kind, change.entries.getLast().name().toString(), types));
    }
    for (FileOutcome outcome : visible) {
      String name = outcome.file.file().name;
      Optional<UnsyncedWrite> resize = outcome.lostResize();
      if (resize.isPresent()) {
        Set<FileSystemType> types = canLose(resize.get().sequence(), marks);
        losses.add(new DiskLoss(DiskLoss.Kind.RESIZE, name, types));
      }
      Set<FileSystemType> types = EnumSet.allOf(FileSystemType.class);
      long replacement = outcome.file.replacementSequence();
      outcome
          .damage(types, lostNames.stream().noneMatch(change -> change.sequence == replacement))
          .ifPresent(kind -> losses.add(new DiskLoss(kind, name, types)));
    }
    return losses;
  }

  /** Returns how far a file system must have committed its metadata to keep what survives. */
  private long requiredMark(
      FileSystemType type, List<FileOutcome> visibleFiles, List<NameChange> visibleLosses) {
    long mark = journal.committedMark(type);
    for (FileOutcome outcome : visibleFiles) {
      long newest =
          Math.max(
              outcome.newestSize(),
              type == BTRFS ? outcome.newestData() : outcome.newestAllocation());
      mark = Math.max(mark, type == BTRFS && newest < outcome.file.loggedMark() ? 0 : newest);
    }
    for (NameChange change : names) {
      if (keptNames.keeps(change) && !(type == BTRFS && journal.mayBeLogged(change.sequence))) {
        mark = Math.max(mark, change.sequence);
      }
    }
    // Changes that cancel out, such as a creation and a removal, are all lost or all kept.
    Set<Object> committed = new HashSet<>();
    for (long before = -1; before < mark; ) {
      before = mark;
      for (NameChange change : names) {
        if (!keptNames.keeps(change)
            && !visibleLosses.contains(change)
            && (change.sequence < mark || !Collections.disjoint(committed, change.subjects))) {
          committed.addAll(change.subjects);
          mark = Math.max(mark, change.sequence);
        }
      }
    }
    return mark;
  }

  /** Returns the file systems that can lose a change to metadata, given their required marks. */
  private static Set<FileSystemType> canLose(long sequence, Map<FileSystemType, Long> marks) {
    Set<FileSystemType> types = EnumSet.noneOf(FileSystemType.class);
    marks.forEach((type, mark) -> {
      if (sequence >= mark) {
        types.add(type);
      }
    });
    return types;
  }

  // Applying.

  /** Returns the names that are to be left. */
  NameOutcome names() {
    return keptNames;
  }

  /** Changes the contents of the files, and returns all losses. */
  List<DiskLoss> applyToFiles() throws IOException {
    List<DiskLoss> losses = losses();
    for (Map.Entry<Long, FileOutcome> each : outcomes.entrySet()) {
      UnsyncedFile file = each.getValue().file;
      each.getValue().apply();
      boolean losesPages =
          losesMappedPages.orElse(true)
              && file.loseMappedPages(random, losesMappedPages.isPresent());
      if ((file.loseFailedWrites() || losesPages) && isVisible(each.getKey(), file)) {
        losses.add(
            new DiskLoss(
                DiskLoss.Kind.WRITES, file.file().name, EnumSet.allOf(FileSystemType.class)));
      }
    }
    return losses.stream().distinct().toList();
  }
}
