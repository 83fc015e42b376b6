package dev.faultline.results;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * A file that the user has named, or one with a fixed name in a directory that the user has named.
 * All such files are written through this class, which replaces only what Faultline wrote.
 *
 * <p>A hidden file beside the output, {@code .NAME.faultline}, records its kind and checksum. An
 * existing file is replaced only if it is empty, if it matches its record or, if it has no record,
 * if it has the signature of its {@link OutputKind}.
 *
 * <p>A file is replaced by renaming a complete draft, so other hard links keep the old content.
 * Symbolic links are followed and kept. Pipes, terminals and standard output are written directly.
 */
public final class OutputFile {

  /** The file type bits of {@code st_mode}, and their value for a block device. See inode(7). */
  private static final int S_IFMT = 0170000;

  private static final int S_IFBLK = 0060000;

  private static final int MAX_SIGNED_BYTES = 16 << 20;
  private static final int MAX_SIGNED_BYTES_OF_GZIP = 64;

  /** Writes the content of a file. */
  @FunctionalInterface
  public interface Content {
    /** Writes to {@code out}, and need not close it. */
    void writeTo(OutputStream out) throws IOException;
  }

  private final Path path;
  private final OutputKind kind;

  private OutputFile(Path path, OutputKind kind) {
    this.path = path;
    this.kind = kind;
  }

  /** Returns {@link #of(Path, OutputKind, Collection)} for a command that has no input files. */
  public static OutputFile of(Path path, OutputKind kind) throws IOException {
    return of(path, kind, List.of());
  }

  /**
   * Checks that {@code path} may be written. Call this before the work starts.
   *
   * @param inputs the files that the command reads
   * @throws StoredResultsException if that would destroy an input, or a file of the user
   * @throws IOException if the file cannot be written
   */
  public static OutputFile of(Path path, OutputKind kind, Collection<Path> inputs)
      throws IOException {
    requireNoInput(path, inputs);
    OutputFile file = new OutputFile(path, kind);
    file.requireReplaceable();
    if (!isStream(path)) {
      Path target = followLinks(path);
      Path directory = target.toAbsolutePath().resolveSibling("");
      if (!Files.isDirectory(directory)) {
        throw new StoredResultsException(
            "cannot write %s: the directory %s does not exist".formatted(path, directory));
      }
      if (!Files.isWritable(directory) || (Files.exists(target) && !Files.isWritable(target))) {
        throw new AccessDeniedException(path.toString());
      }
    }
    return file;
  }

  /**
   * Checks that writing {@code path} changes none of {@code inputs}, under any name.
   *
   * @throws StoredResultsException if it would
   */
  public static void requireNoInput(Path path, Collection<Path> inputs) throws IOException {
    for (Path input : inputs) {
      if (Files.isRegularFile(path) && isSameFile(path, input)) {
        throw new StoredResultsException(
            path + " is an input of this command; write to another file");
      }
    }
  }

  /** Returns whether writing an output of {@code kind} to {@code path} destroys nothing. */
  public static boolean isReplaceable(Path path, OutputKind kind) throws IOException {
    if (!Files.exists(path, NOFOLLOW_LINKS) || kind == OutputKind.TEMPLATE) {
      return !Files.exists(path, NOFOLLOW_LINKS);
    }
    if (kind == OutputKind.POINTER) { // Is replaced itself, not followed.
      return Files.isSymbolicLink(path)
          ? kind.signature.matcher(Files.readSymbolicLink(path).toString()).find()
          : Files.isRegularFile(path) && hasSignature(path, kind);
    }
    if (isStream(path)) {
      return true;
    }
    Path target = followLinks(path);
    if (!Files.isRegularFile(target) || Files.size(target) == 0) {
      return Files.isRegularFile(target) || !Files.exists(target);
    }
    return Files.exists(recordOf(target))
        ? Files.readAllLines(recordOf(target), ISO_8859_1).contains(describe(target, kind))
        : hasSignature(target, kind);
  }

  private void requireReplaceable() throws IOException {
    if (!isReplaceable(path, kind)) {
      throw new StoredResultsException(
          ("%s exists, and is not %s as Faultline wrote it; move it away, or choose another"
                  + " output")
              .formatted(path, kind.description));
    }
  }

  public Path path() {
    return path;
  }

  public void write(String text) throws IOException {
    write(out -> out.write(text.getBytes(UTF_8)));
  }

  /** Replaces the file. If {@code content} throws an exception, the file is unchanged. */
  public void write(Content content) throws IOException {
    try (Draft draft = open()) {
      content.writeTo(draft.stream());
      draft.commit();
    }
  }

  /** Begins to write content that takes a long time to produce. */
  public Draft open() throws IOException {
    requireReplaceable();
    return new Draft(path, this::beforeReplacing);
  }

  /** Records both versions of the file, so that it stays ours whenever the process is killed. */
  private void beforeReplacing(Path target, Path draft) throws IOException {
    requireReplaceable(); // The user may have created it in the meantime.
    if (kind != OutputKind.RUN_FILE && kind != OutputKind.TEMPLATE) {
      String old = Files.exists(target) ? describe(target, kind) + "\n" : "";
      try (Draft record = new Draft(recordOf(target), (_, _) -> {})) {
        record.stream().write((old + describe(draft, kind) + "\n").getBytes(UTF_8));
        record.commit();
      }
    }
  }

  /** Deletes the file if it exists. */
  public void delete() throws IOException {
    requireReplaceable();
    if (!isStream(path)) {
      Path target = followLinks(path);
      Files.deleteIfExists(target);
      Files.deleteIfExists(recordOf(target));
    }
  }

  /** Atomically changes a text file of the user. {@code change} must keep the user's text. */
  public static void edit(Path path, UnaryOperator<String> change) throws IOException {
    String text = change.apply(Files.readString(path));
    try (Draft draft = new Draft(path, (_, _) -> {})) {
      draft.stream().write(text.getBytes(UTF_8));
      draft.commit();
    }
  }

  /** Appends to a file, which other processes may be appending to as well. */
  public static void append(Path path, byte[] bytes) throws IOException {
    Files.createDirectories(path.toAbsolutePath().resolveSibling(""));
    Files.write(path, bytes, CREATE, APPEND);
  }

  private static Path recordOf(Path target) {
    return target.resolveSibling("." + target.getFileName() + ".faultline");
  }

  /** Returns the line of a record. */
  private static String describe(Path file, OutputKind kind) throws IOException {
    try (var in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
      long size = in.transferTo(OutputStream.nullOutputStream());
      return kind + " " + size + " " + Long.toHexString(in.getChecksum().getValue());
    }
  }

  private static boolean hasSignature(Path file, OutputKind kind) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] head =
          file.toString().endsWith(".gz")
              ? new GZIPInputStream(in).readNBytes(MAX_SIGNED_BYTES_OF_GZIP)
              : in.readNBytes(MAX_SIGNED_BYTES);
      return kind.signature.matcher(new String(head, ISO_8859_1)).find();
    } catch (ZipException | EOFException _) {
      return false;
    }
  }

  /** Returns the file that {@code path} leads to, which need not exist. */
  private static Path followLinks(Path path) throws IOException {
    if (!Files.isSymbolicLink(path)) {
      return path;
    }
    return Files.notExists(path)
        ? followLinks(path.resolveSibling(Files.readSymbolicLink(path)))
        : path.toRealPath();
  }

  private static boolean isSameFile(Path one, Path other) throws IOException {
    return Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other);
  }

  private static boolean isStream(Path path) throws IOException {
    return isSameFile(path, Path.of("/dev/stdout"))
        || isSameFile(path, Path.of("/dev/stderr"))
        || (Files.exists(path)
            && Files.readAttributes(path, BasicFileAttributes.class).isOther()
            && ((int) Files.getAttribute(path, "unix:mode") & S_IFMT) != S_IFBLK);
  }

  private interface BeforeReplacing {
    void accept(Path target, Path draft) throws IOException;
  }

  /** New content, which is discarded when it is closed unless it was committed. */
  public static final class Draft implements Closeable {
    private final Path target;
    private final Path file;
    private final BeforeReplacing beforeReplacing;
    private final OutputStream stream;

    private Draft(Path path, BeforeReplacing beforeReplacing) throws IOException {
      this.beforeReplacing = beforeReplacing;
      if (isStream(path)) {
        target = path;
        file = path;
        stream = openStream(path);
        return;
      }
      target = followLinks(path);
      file = target.resolveSibling(".faultline-" + UUID.randomUUID() + ".tmp");
      if (Files.exists(target)) { // Keeps the permissions, and the owner if possible.
        Files.copy(target, file, StandardCopyOption.COPY_ATTRIBUTES);
      }
      stream = new BufferedOutputStream(Files.newOutputStream(file));
    }

    /** Opening a redirected standard stream by name would overwrite what the command prints. */
    private static OutputStream openStream(Path path) throws IOException {
      boolean isOutput = isSameFile(path, Path.of("/dev/stdout"));
      if (!isOutput && !isSameFile(path, Path.of("/dev/stderr"))) {
        return new BufferedOutputStream(Files.newOutputStream(path, APPEND));
      }
      return new BufferedOutputStream(
          new FileOutputStream(isOutput ? FileDescriptor.out : FileDescriptor.err)) {
        @Override
        public void close() throws IOException {
          flush();
        }
      };
    }

    public OutputStream stream() {
      return stream;
    }

    /** Replaces the file with what has been written. */
    public void commit() throws IOException {
      stream.close();
      if (!file.equals(target)) {
        beforeReplacing.accept(target, file);
        try {
          Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException _) { // A file that is mounted into a container.
          try (OutputStream out = Files.newOutputStream(target)) {
            Files.copy(file, out);
          }
        }
      }
    }

    @Override
    public void close() throws IOException {
      try (stream) {
        if (!file.equals(target)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
