package dev.faultline.harness.interpreter;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryLines;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Streams a history to a file during the run.
 *
 * <p>A background thread drains the events queued by {@link #record} every 50 ms, and whenever the
 * queue is half full. It passes each batch to the operating system, so a killed harness loses at
 * most 50 ms of events and leaves at most one truncated line at the end. Events are never dropped:
 * if the disk cannot keep up, {@code record} blocks.
 *
 * <p>Lines are numbered from 0, and an event that is older than its predecessor is rejected. If a
 * write fails, for example on a full disk, the failure handler is called once and {@link #close}
 * throws. Nothing more is written, because it would follow a truncated line.
 */
public final class HistoryRecorder implements Recorder {

  private static final long FLUSH_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();
  private static final int DEFAULT_CAPACITY = 1 << 15;
  private static final int CHUNK_CHARS = 1 << 16;

  private final OutputStream out;
  private final Consumer<? super IOException> onFailure;
  private final BlockingQueue<Event> queue;
  private final int writerWakeupQueueSize;
  private final Thread writer =
      Thread.ofPlatform().name("faultline-history").daemon().unstarted(this::writeLoop);

  private long lastTimeNanos = Long.MIN_VALUE;
  private volatile boolean closing;
  private volatile @Nullable IOException failure;

  // Confined to the writer thread.
  private final StringBuilder pendingText = new StringBuilder(CHUNK_CHARS + 1024);
  private int nextIndex;

  private HistoryRecorder(OutputStream out, int capacity, Consumer<? super IOException> onFailure) {
    this.out = out;
    this.onFailure = onFailure;
    this.queue = new ArrayBlockingQueue<>(capacity);
    this.writerWakeupQueueSize = capacity / 2;
  }

  /**
   * Creates or truncates {@code file} and starts recording.
   *
   * @param onFailure called on the writer thread, at most once, if the file cannot be written
   * @throws IOException if the file cannot be created
   */
  public static HistoryRecorder create(Path file, Consumer<? super IOException> onFailure)
      throws IOException {
    return start(new FileOutputStream(file.toFile()), DEFAULT_CAPACITY, onFailure);
  }

  static HistoryRecorder start(
      OutputStream out, int capacity, Consumer<? super IOException> onFailure) {
    HistoryRecorder recorder = new HistoryRecorder(out, capacity, onFailure);
    recorder.writer.start();
    return recorder;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if the event is older than the previous one
   * @throws IllegalStateException if this recorder is closed
   */
  @Override
  public void record(Event event) {
    if (event.timeNanos() < lastTimeNanos) {
      throw new IllegalArgumentException(
          "time runs backwards in the history: %s ns after %s ns"
              .formatted(event.timeNanos(), lastTimeNanos));
    }
    if (closing) {
      throw new IllegalStateException("the history is closed");
    }
    if (failure == null) {
      lastTimeNanos = event.timeNanos();
      Uninterruptibles.putUninterruptibly(queue, event);
      if (queue.size() == writerWakeupQueueSize) {
        LockSupport.unpark(writer);
      }
    }
  }

  /**
   * Writes the remaining events, syncs the file to disk and closes it. Idempotent.
   *
   * @throws IOException if any write failed, now or earlier
   */
  @Override
  public void close() throws IOException {
    closing = true;
    LockSupport.unpark(writer);
    Uninterruptibles.joinUninterruptibly(writer);
    IOException error = failure;
    if (error != null) {
      throw new IOException("the history is incomplete: " + error.getMessage(), error);
    }
  }

  private void writeLoop() {
    try (out) {
      for (boolean last = false; !last; ) {
        last = closing; // Everything recorded before the close is already queued.
        drainQueue();
        if (!last) {
          LockSupport.parkNanos(FLUSH_INTERVAL_NANOS);
        }
      }
      if (out instanceof FileOutputStream file) {
        file.getFD().sync();
      }
    } catch (IOException e) {
      fail(e);
    } catch (RuntimeException | Error e) {
      fail(new IOException("the history's writer ended: " + e, e));
    }
  }

  private void drainQueue() throws IOException {
    List<Event> events = new ArrayList<>();
    queue.drainTo(events);
    for (Event event : events) {
      HistoryLines.append(pendingText, nextIndex++, event);
      if (pendingText.length() >= CHUNK_CHARS) {
        flushPendingText();
      }
    }
    flushPendingText();
  }

  private void flushPendingText() throws IOException {
    if (!pendingText.isEmpty()) {
      out.write(pendingText.toString().getBytes(StandardCharsets.UTF_8));
      out.flush();
      pendingText.setLength(0);
    }
  }

  /** Records a write failure, and clears the queue so that the run does not block on it forever. */
  private void fail(IOException e) {
    failure = e;
    queue.clear();
    onFailure.accept(e);
  }
}
