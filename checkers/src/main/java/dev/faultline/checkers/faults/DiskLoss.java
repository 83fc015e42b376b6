package dev.faultline.checkers.faults;

import dev.faultline.checkers.Labelled;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a power loss did to one file or name.
 *
 * @param file its name without a directory; for a rename, the new name
 * @param fileSystems those on which this can happen, given what else survived
 */
public record DiskLoss(Kind kind, String file, Set<FileSystemType> fileSystems) {

  /** The kinds of loss. Histories store their names. */
  public enum Kind implements Labelled {
    WRITES("unsynced writes to %s"),
    TORN_WRITE("the end of a write to %s"),
    OLDER_WRITES("writes to %s, but not later ones"),
    ZEROS("an append to %s, which left zeros"),
    RESIZE("a change of the size of %s"),
    TRUNCATED_DATA("a truncation of %s, but not its later size"),
    CREATION("the creation of %s"),
    REMOVAL("the removal of %s"),
    RENAME("the rename to %s");

    private final String phrase;

    Kind(String phrase) {
      this.phrase = phrase;
    }
  }

  public DiskLoss {
    Set<FileSystemType> copy = EnumSet.of(FileSystemType.POSIX);
    copy.addAll(fileSystems);
    fileSystems = Collections.unmodifiableSet(copy);
  }

  /** Returns what was lost, such as "the rename to db". */
  public String describe() {
    return kind.phrase.formatted(file);
  }

  Json json() {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("kind", Json.of(kind.label()));
    members.put("file", Json.of(file));
    members.put(
        "file-systems",
        new Json.Array(fileSystems.stream().map(each -> Json.of(each.label())).toList()));
    return new Json.Obj(members);
  }

  /** Reads the result of {@link #json}; empty if this release does not know its kind. */
  static Optional<DiskLoss> read(Json value) {
    Set<FileSystemType> types = EnumSet.allOf(FileSystemType.class);
    types.removeIf(type -> !Members.texts(value, "file-systems").contains(type.label()));
    return Labelled.find(Kind.values(), Members.text(value, "kind"))
        .map(kind -> new DiskLoss(kind, Members.text(value, "file"), types));
  }
}
