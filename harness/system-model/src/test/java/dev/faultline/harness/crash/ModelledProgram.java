package dev.faultline.harness.crash;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import dev.faultline.harness.FileTree;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Performs the operations of a generated program, and reports them to a crash model. */
final class ModelledProgram implements AutoCloseable {
  final CrashModel model;
  private final Path root;
  private Path temporaryFile;

  /** Runs {@code operations} in a new directory below {@code parent}. */
  ModelledProgram(Path parent, CrashRules rules, List<FileOperation> operations)
      throws IOException {
    FileTree.deleteContents(parent);
    root = Files.createDirectory(parent.toRealPath().resolve("data"));
    temporaryFile = root;
    model = new CrashModel(root, rules, DataFile::new);
    for (FileOperation operation : operations) {
      perform(operation);
    }
  }

  void perform(FileOperation operation) throws IOException {
    Path name = root.resolve(operation.path()).normalize();
    Path path = operation.path().equals(FileOperation.TMPFILE) ? temporaryFile : name;
    Path other = root.resolve(operation.other());
    switch (operation.kind()) {
      case CREATE -> {
        model.beforeCreate(path);
        create(path, operation);
      }
      case TMPFILE ->
          temporaryFile = create(root.resolveSibling("" + operation.value()), operation);
      case WRITE -> write(path, operation);
      case DSYNC_WRITE -> {
        write(path, operation);
        model.complete(
            model.beginRangeSync(
                name,
                CrashModel.inode(path),
                operation.offset(),
                operation.length(),
                /* isDataOnly= */ true));
      }
      case TRUNCATE -> {
        model.beforeResize(path, operation.length());
        resize(path, operation.length());
      }
      case ALLOCATE -> {
        model.beforeAllocate(path, operation.length());
        resize(path, operation.length());
      }
      case LINK -> {
        model.beforeCreate(other);
        Files.createLink(other, path);
      }
      case RENAME -> {
        model.beforeRename(path, other);
        Files.move(path, other, ATOMIC_MOVE);
      }
      case REMOVE -> {
        model.beforeRemove(path);
        Files.delete(path);
      }
      case MKDIR -> {
        model.beforeCreate(path);
        Files.createDirectory(path);
      }
      case FSYNC, FDATASYNC ->
          model.complete(
              model.beginSync(
                  name, CrashModel.inode(path), operation.kind() == FileOperation.Kind.FDATASYNC));
      case SYNCFS -> model.syncAll();
      case WRITEBACK, COMMIT -> {}
    }
  }

  /** Creates a file whose mode tells it from all others. */
  private static Path create(Path path, FileOperation operation) throws IOException {
    return Files.setAttribute(Files.createFile(path), "unix:mode", 0600 + operation.value() % 64);
  }

  private void write(Path path, FileOperation operation) throws IOException {
    byte[] data = new byte[operation.length()];
    Arrays.fill(data, (byte) operation.value());
    model.beforeWrite(path, operation.offset(), data.length);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(operation.offset());
      file.write(data);
    }
  }

  private static void resize(Path path, long size) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(size);
    }
  }

  /** Returns the contents of each file in hex. The name of a directory ends with a slash. */
  SortedMap<String, String> files() throws IOException {
    SortedMap<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.skip(1).toList()) {
        if (Files.isDirectory(path)) {
          files.put(root.relativize(path) + "/", "");
        } else {
          files.put(
              root.relativize(path).toString(), HexFormat.of().formatHex(Files.readAllBytes(path)));
        }
      }
    }
    return files;
  }

  /** Like {@link #files}, but has the number of the operation that created each file. */
  SortedMap<String, String> names() throws IOException {
    SortedMap<String, String> names = files();
    for (String name : List.copyOf(names.keySet())) {
      if (!name.endsWith("/")) {
        names.put(name, "" + ((int) Files.getAttribute(root.resolve(name), "unix:mode") & 077));
      }
    }
    return names;
  }

  @Override
  public void close() throws IOException {
    model.close();
  }
}
