package dev.faultline.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A directory on a machine that stops after so many steps; what was synced until then is there. */
final class StoppingDirectory implements LogDirectory {

  static final String STOPPED = "the machine has stopped";
  private static final int ROOM_BYTES = 100;

  private final MemoryDirectory directory;
  private int stepsLeft;

  StoppingDirectory(MemoryDirectory directory, int steps) {
    this.directory = directory;
    this.stepsLeft = steps;
  }

  private void step() throws IOException {
    if (--stepsLeft < 0) {
      throw new IOException(STOPPED);
    }
  }

  @Override
  public Path path() {
    return directory.path();
  }

  @Override
  public List<String> fileNames() {
    return directory.fileNames();
  }

  @Override
  public LogDirectory withSyncListener(Runnable synced) {
    directory.withSyncListener(synced);
    return this;
  }

  @Override
  public LogFile create(String name) throws IOException {
    step();
    return new StoppingFile(directory.create(name));
  }

  @Override
  public LogFile open(String name) throws IOException {
    return new StoppingFile(directory.open(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    step();
    directory.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    step();
    directory.delete(name);
  }

  @Override
  public void sync() throws IOException {
    step();
    directory.sync();
    directory.completeSyncs();
  }

  @Override
  public void close() {
    directory.close();
  }

  private final class StoppingFile implements LogFile {

    private final LogFile file;

    StoppingFile(LogFile file) {
      this.file = file;
    }

    @Override
    public long sizeBytes() throws IOException {
      return file.sizeBytes();
    }

    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
      return file.read(target, offset);
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      step();
      file.write(source, offset);
    }

    /** As on a real disk, with so little room that it is used up now and then. */
    @Override
    public long preallocate(long offset) throws IOException {
      write(ByteBuffer.allocate(ROOM_BYTES), offset);
      return offset + ROOM_BYTES;
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      step();
      file.truncate(sizeBytes);
    }

    @Override
    public void sync() throws IOException {
      step();
      file.sync();
      directory.completeSyncs();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
