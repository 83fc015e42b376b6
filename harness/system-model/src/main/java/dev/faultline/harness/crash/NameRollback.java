package dev.faultline.harness.crash;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.crash.Directory.Entry;
import dev.faultline.harness.crash.NameChange.Backup;
import dev.faultline.harness.crash.NameChange.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Gives the real files the names of a {@link NameOutcome}. It moves whatever has a wrong name aside
 * within its directory, and then links or moves each file or directory to where it belongs.
 */
final class NameRollback {
  private final List<NameChange> log;
  private final NameOutcome outcome;
  private final Predicate<Path> isSafe;

  /** An existing name of each file or directory that the log mentions. */
  private final Map<Target, Entry> locations = new HashMap<>();

  private final Map<Target, Path> backups = new HashMap<>();
  private final List<Entry> setAside = new ArrayList<>();

  /** Creates a rollback that touches only paths that are {@code isSafe}. */
  NameRollback(List<NameChange> log, NameOutcome outcome, Predicate<Path> isSafe) {
    this.log = log;
    this.outcome = outcome;
    this.isSafe = isSafe;
  }

  /** Changes the names. It skips those that a change that was not reported has made impossible. */
  void apply() throws IOException {
    List<Entry> changed = outcome.changedEntries();
    outcome
        .current()
        .forEach((entry, target) -> {
          if (target != null) {
            locations.put(target, entry);
          }
        });
    for (Entry entry : changed) {
      Target target = outcome.current().get(entry);
      if (target != null && exists(entry)) {
        Entry aside = newEntryBeside(entry);
        move(entry, aside);
        locations.put(target, aside);
      }
    }
    for (NameChange change : log.reversed()) {
      if (change.backup != null && !changed.isEmpty()) {
        prepare(change.backup, change.entries.getLast());
      }
    }
    Deque<Entry> unplaced = new ArrayDeque<>(changed);
    for (int deferred = 0; deferred < unplaced.size(); ) {
      Entry entry = unplaced.remove();
      Target target = outcome.targetOf(entry);
      Entry location = locations.get(target);
      if (location != null && entry.path().startsWith(location.path())) {
        unplaced.add(entry); // Its future parent must move out of it first.
        deferred++;
        continue;
      }
      deferred = 0;
      if (target != null && isSafe.test(entry.path())) {
        place(target, entry);
      }
    }
    for (Entry entry : setAside) {
      if (exists(entry)) {
        FileTree.delete(entry.path());
      }
      var _ = entry.detach();
    }
  }

  /** Makes a removed file or directory available. */
  private void prepare(Backup backup, Entry formerEntry) throws IOException {
    if (backup.link() != null) {
      backups.put(backup.target(), backup.link());
    } else if (isSafe.test(formerEntry.path())) {
      Entry aside = newEntryBeside(formerEntry);
      Files.createDirectory(aside.path());
      for (Map.Entry<String, Object> attribute : backup.owner().entrySet()) {
        Files.setAttribute(aside.path(), "unix:" + attribute.getKey(), attribute.getValue());
      }
      aside.attach(backup.target().directory());
      locations.put(backup.target(), aside);
    }
  }

  private void place(Target target, Entry entry) throws IOException {
    Entry location = locations.get(target);
    Path source = location != null && exists(location) ? location.path() : backups.get(target);
    if (source == null || Files.isDirectory(entry.path(), NOFOLLOW_LINKS)) {
      return;
    }
    Files.deleteIfExists(entry.path()); // RENAME_WHITEOUT leaves a device.
    if (target.directory() != null && location != null) {
      move(location, entry);
    } else {
      Files.createLink(entry.path(), source);
    }
  }

  private boolean exists(Entry entry) {
    return isSafe.test(entry.path()) && Files.exists(entry.path(), NOFOLLOW_LINKS);
  }

  private Entry newEntryBeside(Entry entry) {
    setAside.add(new Entry(entry.parent(), Path.of(".faultline-undo-" + setAside.size())));
    return setAside.getLast();
  }

  private static void move(Entry from, Entry to) throws IOException {
    Files.move(from.path(), to.path(), ATOMIC_MOVE);
    to.attach(from.detach());
  }
}
