package dev.faultline.harness.system.machine;

import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Controls the wall clock of a program that reads the time through libc. The preloaded libfaketime
 * intercepts those calls and adds an offset that it reads from a file. Monotonic clocks are
 * unaffected. Thread-safe.
 */
public final class FakeTime {

  private static final String LIBRARY = "faketime/libfaketimeMT.so.1";
  private static final List<Path> ROOTS =
      List.of(Path.of("/usr/lib"), Path.of("/usr/lib64"), Path.of("/usr/local/lib"));

  private static final ScheduledExecutorService STROBES =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("clock-strobe").factory());

  private final Launch launch;
  private final Path file;
  private ClockState now = ClockState.NORMAL;
  private boolean isAhead;
  private Future<?> strobe = CompletableFuture.completedFuture(null);

  private FakeTime(Launch launch, Path library, Path offsetFile) {
    this.file = offsetFile.toAbsolutePath();
    Map<String, String> environment = new TreeMap<>(launch.environment());
    environment.put("LD_PRELOAD", beforeOthers(library, launch));
    environment.put("FAKETIME_TIMESTAMP_FILE", this.file.toString());
    environment.put("FAKETIME_NO_CACHE", "1");
    environment.put("FAKETIME_DONT_FAKE_MONOTONIC", "1");
    environment.put("NO_FAKE_STAT", "1"); // Do not shift file timestamps.
    this.launch = new Launch(launch.words(), environment);
  }

  /** Prepends the library to {@code LD_PRELOAD}, keeping existing entries such as an allocator. */
  private static String beforeOthers(Path library, Launch launch) {
    String others =
        launch
            .environment()
            .getOrDefault("LD_PRELOAD", System.getenv().getOrDefault("LD_PRELOAD", ""));
    String ours = MonotonicSleep.library().map(first -> first + ":").orElse("") + library;
    return others.isBlank() ? ours : ours + ":" + others;
  }

  /**
   * Creates the clock of one node, with an initial offset of zero.
   *
   * @param launch the node's original command and environment
   * @param offsetFile the file that holds the offset; written immediately
   */
  public static FakeTime of(Launch launch, Path offsetFile) throws IOException {
    Path library = library().orElseThrow(() -> new IOException("libfaketime is not installed"));
    FakeTime clock = new FakeTime(launch, library, offsetFile);
    Files.createDirectories(clock.file.getParent());
    clock.write(Duration.ZERO);
    return clock;
  }

  /** Returns the command and environment that start the node with this clock. */
  public Launch launch() {
    return launch;
  }

  /** Returns whether libfaketime is installed on this machine. */
  public static boolean isInstalled() {
    return library().isPresent();
  }

  /**
   * Locates libfaketime in a standard library directory or an architecture-specific subdirectory.
   */
  private static Optional<Path> library() {
    for (Path root : ROOTS) {
      if (Files.exists(root.resolve(LIBRARY))) {
        return Optional.of(root.resolve(LIBRARY));
      }
      try (DirectoryStream<Path> architectures = Files.newDirectoryStream(root, "*-linux-*")) {
        for (Path architecture : architectures) {
          if (Files.exists(architecture.resolve(LIBRARY))) {
            return Optional.of(architecture.resolve(LIBRARY));
          }
        }
      } catch (IOException _) {
        // This directory does not exist; try the next.
      }
    }
    return Optional.empty();
  }

  /**
   * Sets the wall clock to {@code state}. If the state has a period, the clock jumps back and forth
   * until the next call.
   */
  public synchronized void set(ClockState state) throws IOException {
    strobe.cancel(false);
    now = state;
    isAhead = true;
    write(state.offset());
    if (!state.period().isZero()) {
      long halfNanos = state.period().toNanos() / 2;
      strobe =
          STROBES.scheduleWithFixedDelay(
              () -> flip(state), halfNanos, halfNanos, TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void flip(ClockState state) {
    try {
      if (now.equals(state)) {
        isAhead = !isAhead;
        write(isAhead ? state.offset() : Duration.ZERO);
      }
    } catch (IOException e) {
      // The cluster's directory is gone; throwing cancels this periodic task.
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Writes the offset atomically. It uses exponent notation without a decimal separator, because
   * the program parses the number in its own locale.
   */
  private void write(Duration offset) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(temporary, (offset.isNegative() ? "" : "+") + offset.toNanos() + "e-9\n");
    Files.move(
        temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Reads the faked time by running {@code date} with the node's environment. Blocks. */
  public ClockReading read() throws IOException {
    ExternalCommand date =
        new ExternalCommand(List.of("date", "+%s%N"), Duration.ofSeconds(30))
            .environment(launch.environment())
            .separateErrors();
    long startNanos = System.nanoTime();
    Instant startTime = Instant.now();
    String output = date.run().output().strip();
    long halfNanos = (System.nanoTime() - startNanos) / 2;
    if (!output.matches("-?\\d{10,}")) {
      throw new IOException("cannot read the node's clock: 'date +%s%N' printed " + output);
    }
    long fakeNanos = Long.parseLong(output);
    long realNanos = startTime.getEpochSecond() * 1_000_000_000L + startTime.getNano() + halfNanos;
    return new ClockReading(
        startNanos + halfNanos,
        halfNanos,
        startNanos + halfNanos,
        Duration.ofNanos(fakeNanos - realNanos));
  }
}
