package dev.faultline.harness.disk;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.sun.jna.Native;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.FailingDisks;
import dev.faultline.nemeses.DiskState;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link NodeDisk} as a program, for a node on another machine. It says that it is ready, answers
 * a request on each line of its input with a line, and takes the disk away when the input ends.
 */
public final class DiskAgent {

  /** What can be asked for, by its name and with its arguments after blanks. */
  public enum Request {
    /** The node is about to be started, unless it runs. Answers with the number of its life. */
    BEGINS,
    /** Whether the disk has refused something to the node in the life of that number. */
    IS_TO_BLAME,
    /** The node has been killed. */
    IS_GONE,
    /** Puts the disk into a {@linkplain #words state}. */
    BECOME,
    /** Answers with the state that the disk is seen to have. */
    TRY_OUT
  }

  /** An answer begins with this. All else that it prints is the JVM's, such as a warning. */
  public static final String DONE = "done: ";

  /** A line that says why something cannot be done begins with this. */
  public static final String FAILED = "failed: ";

  private final NodeDisk disk;
  private final BooleanSupplier nodeRuns;

  /** For each life of the node, whether the disk is to blame for its end. */
  private final List<BooleanSupplier> lives = new ArrayList<>();

  private DiskAgent(NodeDisk disk, BooleanSupplier nodeRuns) {
    this.disk = disk;
    this.nodeRuns = nodeRuns;
  }

  /** Returns the jars on this machine that the program takes, as a class path. */
  public static String classPath() {
    return Stream.of(
            DiskAgent.class, FailingDisks.class, DiskState.class, Native.class, ImmutableMap.class)
        .map(DiskAgent::jarOf)
        .distinct()
        .collect(Collectors.joining(":"));
  }

  private static String jarOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the jar of " + type + " cannot be found", e);
    }
  }

  /**
   * Mounts the disk, and serves.
   *
   * @param arguments the directory of the data; a file that is there while the node runs; a seed
   *     for what power cuts leave
   */
  public static void main(String[] arguments) throws IOException {
    Optional<String> missing = FailingDisks.missing(ClusterKind.PROCESS);
    if (missing.isPresent()) {
      System.out.println(FAILED + "disk faults require " + missing.get());
      return;
    }
    NodeDisk disk;
    try {
      disk =
          NodeDisk.mount(Path.of(arguments[0]), new SplittableRandom(Long.parseLong(arguments[2])));
    } catch (IOException e) {
      System.out.println(FAILED + e.getMessage());
      return;
    }
    try {
      new DiskAgent(disk, () -> Files.exists(Path.of(arguments[1]))).serve();
    } finally {
      disk.close();
    }
  }

  private void serve() throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.out.println(DONE);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      List<String> words = Splitter.on(' ').limit(2).splitToList(line);
      try {
        System.out.println(DONE + answer(Request.valueOf(words.getFirst()), words.getLast()));
      } catch (IOException e) {
        System.out.println(FAILED + e.getMessage());
      }
    }
  }

  private String answer(Request request, String argument) throws IOException {
    return switch (request) {
      case BEGINS -> {
        if (lives.isEmpty() || !nodeRuns.getAsBoolean()) {
          lives.add(disk.nodeBegins());
        }
        yield Integer.toString(lives.size() - 1);
      }
      case IS_TO_BLAME -> Boolean.toString(lives.get(Integer.parseInt(argument)).getAsBoolean());
      case IS_GONE -> {
        disk.nodeIsGone();
        yield "";
      }
      case BECOME -> {
        disk.become(state(argument), nodeRuns);
        yield "";
      }
      case TRY_OUT -> words(disk.tryOut(nodeRuns.getAsBoolean()));
    };
  }

  /** Returns {@code state} as requests and answers have it. */
  public static String words(DiskState state) {
    return state.syncDelay() + " " + state.full() + " " + state.failing() + " " + state.forgetful();
  }

  /** Reads what {@link #words} has written. */
  public static DiskState state(String words) {
    List<String> parts = Splitter.on(' ').splitToList(words);
    return new DiskState(
        Duration.parse(parts.get(0)),
        Boolean.parseBoolean(parts.get(1)),
        Boolean.parseBoolean(parts.get(2)),
        Boolean.parseBoolean(parts.get(3)));
  }
}
