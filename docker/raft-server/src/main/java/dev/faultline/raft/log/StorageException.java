package dev.faultline.raft.log;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

public class StorageException extends IOException {

  public StorageException(String message) {
    this(message, null);
  }

  public StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * Indicates corruption that a torn write cannot explain. Data that the node acknowledged may be
   * lost.
   */
  public static final class CorruptLogException extends StorageException {

    private final String file;
    private final long offsetBytes;

    CorruptLogException(Path file, long offsetBytes, String problem) {
      super(
          "the log is corrupt: %s, offset %d: %s. Durable data may be lost, so this node does not start; restore the data directory to its latest state if the disk can be repaired. Do not start with an empty or an older one: the node would forget votes and entries that the others count on, and acknowledged writes could be lost. The other nodes serve without this one as long as they are a majority"
              .formatted(file, offsetBytes, problem));
      this.file = file.toString();
      this.offsetBytes = offsetBytes;
    }

    public String file() {
      return file;
    }

    public long offsetBytes() {
      return offsetBytes;
    }
  }
}
