package dev.faultline.harness.disk;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A file or directory on a node's disk, with its names and its handle on the backing file. */
final class DiskFile {

  /** The FUSE node id. */
  final long id;

  /** The inode number of the backing file. */
  final long inode;

  final Map<String, DiskFile> children = new TreeMap<>();

  /** The directory entries that refer to this file, one per hard link; never empty. */
  private final List<Name> names = new ArrayList<>();

  private boolean deleted;

  private @Nullable FileChannel channel;
  private int opens;

  /** A directory entry. The root has no parent, and its text is the full path. */
  private record Name(@Nullable DiskFile parent, String text) {
    Path path() {
      return parent == null ? Path.of(text) : parent.path().resolve(text);
    }
  }

  /**
   * Creates the record for the file {@code name} in {@code parent}. For the root, {@code parent} is
   * null and {@code name} is the full path.
   */
  DiskFile(long id, long inode, @Nullable DiskFile parent, String name) {
    this.id = id;
    this.inode = inode;
    names.add(new Name(parent, name));
  }

  Path path() {
    return names.getFirst().path();
  }

  String name() {
    return names.getFirst().text();
  }

  int links() {
    return deleted ? 0 : names.size();
  }

  void link(DiskFile directory, String name) {
    names.add(new Name(directory, name));
  }

  /** Removes a hard link. Returns false, and keeps the entry, if it is the last one. */
  boolean unlink(DiskFile directory, String name) {
    return names.size() > 1 && names.remove(new Name(directory, name));
  }

  void rename(DiskFile from, String name, DiskFile to, String newName) {
    names.set(names.indexOf(new Name(from, name)), new Name(to, newName));
  }

  /** Marks the file as having no links left. Its content remains accessible while it is open. */
  void delete() {
    deleted = true;
  }

  boolean isDeleted() {
    return deleted;
  }

  boolean isOpen() {
    return opens > 0;
  }

  void open() throws IOException {
    channel();
    opens++;
  }

  void release() throws IOException {
    opens--;
    closeUnlessOpen();
  }

  private FileChannel channel() throws IOException {
    if (channel == null) {
      try {
        channel = FileChannel.open(path(), READ, WRITE);
      } catch (AccessDeniedException unused) {
        channel = FileChannel.open(path(), READ);
      }
    }
    return channel;
  }

  private void closeUnlessOpen() throws IOException {
    if (opens <= 0 && channel != null) {
      channel.close();
      channel = null;
    }
  }

  long size() throws IOException {
    return channel().size();
  }

  void read(ByteBuffer into, long position) throws IOException {
    long at = position;
    for (int read; into.hasRemaining() && (read = channel().read(into, at)) > 0; ) {
      at += read;
    }
  }

  void write(ByteBuffer data, long position) throws IOException {
    for (long at = position; data.hasRemaining(); ) {
      at += channel().write(data, at);
    }
  }

  void resize(long bytes) throws IOException {
    if (bytes > size()) {
      write(ByteBuffer.allocate(1), bytes - 1);
    } else {
      channel().truncate(bytes);
    }
    closeUnlessOpen();
  }
}
