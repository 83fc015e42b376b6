package dev.faultline.harness.crash;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * One step of a generated program.
 *
 * @param path relative to the data directory, or {@link #TMPFILE}
 * @param other the new name in a link or a rename
 * @param value the byte that a write repeats
 */
record FileOperation(Kind kind, String path, String other, int offset, int length, int value) {

  /** Stands for the latest file that was opened with O_TMPFILE. */
  static final String TMPFILE = "TMPFILE";

  enum Kind {
    CREATE,
    TMPFILE,
    WRITE,
    DSYNC_WRITE,
    TRUNCATE,
    ALLOCATE,
    LINK,
    RENAME,
    REMOVE,
    MKDIR,
    FSYNC,
    FDATASYNC,
    SYNCFS,
    /** The kernel writes back a range of a file by itself. The model is not told. */
    WRITEBACK,
    /** The kernel commits its journal by itself. The model is not told. */
    COMMIT
  }

  @Override
  public String toString() {
    return "%s %s %s %d %d %d".formatted(kind, path, other, offset, length, value);
  }

  /** Returns a program that creates and syncs two files, and then takes a few random steps. */
  static List<FileOperation> generate(long seed) {
    return new Generator(new SplittableRandom(seed)).generate();
  }

  private boolean changesName() {
    return List.of(Kind.CREATE, Kind.LINK, Kind.RENAME, Kind.REMOVE, Kind.MKDIR).contains(kind);
  }

  private boolean syncsOneFile() {
    return kind == Kind.FSYNC || kind == Kind.FDATASYNC || kind == Kind.DSYNC_WRITE;
  }

  /** Returns the first program from {@code seed} that changes two names and then syncs a file. */
  static List<FileOperation> generateWithNames(long seed) {
    for (SplittableRandom random = new SplittableRandom(seed); ; ) {
      List<FileOperation> program = new ArrayList<>(generate(random.nextLong()));
      program.removeIf(each -> each.kind == Kind.COMMIT || each.kind == Kind.WRITEBACK);
      int names = 0;
      for (FileOperation each : program) {
        names = each.kind == Kind.SYNCFS ? 0 : names + (each.changesName() ? 1 : 0);
        if (names >= 2 && each.syncsOneFile()) {
          return program;
        }
      }
    }
  }

  /** Returns {@code program}, and copies that commit after a step, with or without all data. */
  static List<List<FileOperation>> withEachCommit(List<FileOperation> program) {
    List<List<FileOperation>> copies = new ArrayList<>(List.of(program));
    for (int i = program.size() - 1; program.get(i).kind != Kind.SYNCFS; i--) {
      for (Kind kind : List.of(Kind.COMMIT, Kind.SYNCFS)) {
        copies.add(new ArrayList<>(program));
        copies.getLast().add(i + 1, new FileOperation(kind, ".", ".", 0, 0, 0));
      }
    }
    return copies;
  }

  private static final class Generator {
    private static final List<Integer> LENGTHS = List.of(100, 100, 1000, 4096, 5000, 9000);
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final int MAX_STEPS = 12;

    private final SplittableRandom random;
    private final List<FileOperation> program = new ArrayList<>();
    private final List<String> directories = new ArrayList<>();

    /** The size of each file. Hard links share the array. */
    private final Map<String, int[]> sizes = new LinkedHashMap<>();

    /** Programs mostly continue with the file that they have just used. */
    private String lastFile = "";

    Generator(SplittableRandom random) {
      this.random = random;
    }

    List<FileOperation> generate() {
      add(Kind.MKDIR, "d");
      directories.add("d");
      for (String name : List.of("a", "d/a")) {
        create(Kind.CREATE, name);
        write(Kind.WRITE, name, 0);
      }
      add(Kind.SYNCFS, ".");
      for (int end = program.size() + random.nextInt(2, MAX_STEPS); program.size() < end; ) {
        step();
      }
      if (random.nextBoolean()) {
        add(Kind.COMMIT, "."); // Otherwise most programs would just lose their last steps.
      }
      return program;
    }

    private void step() {
      if (sizes.isEmpty()) {
        create(Kind.CREATE, "new");
      }
      if (!sizes.containsKey(lastFile) || random.nextInt(3) == 0) {
        lastFile = oneOf(List.copyOf(sizes.keySet()));
      }
      String file = lastFile;
      int[] size = requireNonNull(sizes.get(file));
      String name = someDirectory().replaceFirst("^\\./", "") + oneOf(NAMES);
      switch (random.nextInt(26)) {
        case 0, 1, 2, 3 -> write(Kind.WRITE, file, size[0]);
        case 4, 5, 6 -> write(Kind.WRITE, file, random.nextInt(size[0] + 2000));
        case 7 -> write(Kind.DSYNC_WRITE, file, oneOf(List.of(0, size[0])));
        case 8, 9 -> {
          size[0] = random.nextBoolean() ? 0 : random.nextInt(size[0] + 5000);
          add(Kind.TRUNCATE, file, ".", 0, size[0]);
        }
        case 10 -> {
          size[0] += oneOf(LENGTHS);
          add(Kind.ALLOCATE, file, ".", 0, size[0]);
        }
        case 11, 12 -> create(Kind.CREATE, name);
        case 13 -> {
          sizes.remove(TMPFILE);
          create(Kind.TMPFILE, TMPFILE);
          write(Kind.WRITE, TMPFILE, 0);
        }
        case 14, 15, 16, 17 -> addName(file, name);
        case 18 -> {
          if (!file.equals(TMPFILE)) {
            sizes.remove(file);
            add(Kind.REMOVE, file);
          }
        }
        case 19 -> changeDirectory();
        case 20, 21 -> add(Kind.FSYNC, file);
        case 22 -> add(Kind.FDATASYNC, file);
        case 23 -> add(Kind.FSYNC, someDirectory().replaceFirst("/$", ""));
        case 24 -> add(Kind.WRITEBACK, file, ".", random.nextInt(size[0] + 1), 1);
        default -> add(random.nextInt(4) == 0 ? Kind.SYNCFS : Kind.COMMIT, ".");
      }
    }

    @SuppressWarnings("ReferenceEquality") // Links to one file share their size.
    private void addName(String file, String name) {
      int[] size = requireNonNull(sizes.get(file));
      if (file.equals(TMPFILE) || random.nextInt(4) == 0) {
        if (sizes.putIfAbsent(name, size) == null) {
          add(Kind.LINK, file, name, 0, 0);
          sizes.remove(TMPFILE, size);
          lastFile = name;
        }
      } else if (sizes.get(name) != size) { // Renaming a file to its own link does nothing.
        sizes.put(name, sizes.remove(file));
        add(Kind.RENAME, file, name, 0, 0);
        lastFile = name;
      }
    }

    private void changeDirectory() {
      String name = oneOf(List.of("d", "e", "f"));
      String old = directories.isEmpty() ? name : oneOf(directories);
      List<String> files =
          sizes.keySet().stream().filter(each -> each.startsWith(old + "/")).toList();
      if (directories.contains(name)) {
        if (files.isEmpty()) {
          directories.remove(old);
          add(Kind.REMOVE, old);
        }
      } else if (directories.isEmpty() || random.nextBoolean()) {
        directories.add(name);
        add(Kind.MKDIR, name);
      } else {
        directories.set(directories.indexOf(old), name);
        files.forEach(each -> sizes.put(name + each.substring(1), sizes.remove(each)));
        add(Kind.RENAME, old, name, 0, 0);
      }
    }

    private String someDirectory() {
      return (directories.isEmpty() || random.nextBoolean() ? "." : oneOf(directories)) + "/";
    }

    private void create(Kind kind, String name) {
      if (sizes.putIfAbsent(name, new int[1]) == null) {
        add(kind, name);
        lastFile = name;
      }
    }

    private void write(Kind kind, String file, int offset) {
      int length = oneOf(LENGTHS);
      int[] size = requireNonNull(sizes.get(file));
      size[0] = Math.max(size[0], offset + length);
      add(kind, file, ".", offset, length);
    }

    private void add(Kind kind, String path) {
      add(kind, path, ".", 0, 0);
    }

    private void add(Kind kind, String path, String other, int offset, int length) {
      program.add(new FileOperation(kind, path, other, offset, length, program.size()));
    }

    private <T> T oneOf(List<T> values) {
      return values.get(random.nextInt(values.size()));
    }
  }
}
