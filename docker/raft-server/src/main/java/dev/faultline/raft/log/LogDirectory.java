package dev.faultline.raft.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory that holds a node's log: either a real one ({@link DiskDirectory}), or one emulated
 * by a test or simulator. One node has exclusive use of it until it is closed. Used by one thread
 * at a time.
 *
 * <p>A machine crash may lose anything that was not synced: file contents not covered by {@link
 * LogFile#sync}, and directory entries not covered by {@link #sync}.
 */
public interface LogDirectory extends AutoCloseable {

  Path path();

  List<String> fileNames() throws IOException;

  /** Creates and opens an empty file, replacing any existing file of that name. */
  LogFile create(String name) throws IOException;

  /** Opens an existing file for reading and writing. */
  LogFile open(String name) throws IOException;

  /** Atomically renames a file, replacing any existing file of the new name. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /** Makes the directory entries durable. */
  void sync() throws IOException;

  /**
   * Registers {@code listener} to run after every subsequent file sync, and returns this directory.
   */
  LogDirectory withSyncListener(Runnable listener);

  /** Releases the directory for use by others. Idempotent. Does not close any open files. */
  @Override
  void close() throws IOException;
}
