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
  private final List<DirectoryEntry> names = new ArrayList<>();

  private boolean deleted;

  private @Nullable FileChannel channel;
  private int openCount;

  /** A directory entry. The root has no parent, and its text is the full path. */
  private record DirectoryEntry(@Nullable DiskFile parent, String text) {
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
    names.add(new DirectoryEntry(parent, name));
  }

  Path path() {
    return names.getFirst().path();
  }

  String name() {
    return names.getFirst().text();
  }

  int linkCount() {
    return deleted ? 0 : names.size();
  }

  void link(DiskFile directory, String name) {
    names.add(new DirectoryEntry(directory, name));
  }

  /** Removes a hard link. Returns false, and keeps the entry, if it is the last one. */
  boolean unlink(DiskFile directory, String name) {
    return names.size() > 1 && names.remove(new DirectoryEntry(directory, name));
  }

  void rename(DiskFile oldDirectory, String name, DiskFile newDirectory, String newName) {
    names.set(
        names.indexOf(new DirectoryEntry(oldDirectory, name)),
        new DirectoryEntry(newDirectory, newName));
  }

  /** Marks the file as having no links left. Its content remains accessible while it is open. */
  void markDeleted() {
    deleted = true;
  }

  boolean isDeleted() {
    return deleted;
  }

  boolean isOpen() {
    return openCount > 0;
  }

  /** Returns whether the file has more than one open file description. */
  boolean hasMultipleOpenHandles() {
    return openCount > 1;
  }

  void openHandle() throws IOException {
    ensureChannelOpen();
    openCount++;
  }

  void releaseHandle() throws IOException {
    openCount--;
    closeIfUnused();
  }

  private FileChannel ensureChannelOpen() throws IOException {
    if (channel == null) {
      try {
        channel = FileChannel.open(path(), READ, WRITE);
      } catch (AccessDeniedException _) {
        channel = FileChannel.open(path(), READ);
      }
    }
    return channel;
  }

  private void closeIfUnused() throws IOException {
    if (openCount <= 0 && channel != null) {
      channel.close();
      channel = null;
    }
  }

  long size() throws IOException {
    return ensureChannelOpen().size();
  }

  void read(ByteBuffer buffer, long position) throws IOException {
    long offset = position;
    for (int read;
        buffer.hasRemaining() && (read = ensureChannelOpen().read(buffer, offset)) > 0; ) {
      offset += read;
    }
  }

  void write(ByteBuffer data, long position) throws IOException {
    for (long offset = position; data.hasRemaining(); ) {
      offset += ensureChannelOpen().write(data, offset);
    }
  }

  void resize(long newSizeBytes) throws IOException {
    if (newSizeBytes > size()) {
      write(ByteBuffer.allocate(1), newSizeBytes - 1);
    } else {
      ensureChannelOpen().truncate(newSizeBytes);
    }
    closeIfUnused();
  }
}
