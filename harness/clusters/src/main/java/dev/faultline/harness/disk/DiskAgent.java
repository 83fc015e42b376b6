package dev.faultline.harness.disk;

import static com.google.common.collect.ImmutableSet.toImmutableSet;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.sun.jna.Native;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.nemeses.DiskState;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.net.URLEncoder;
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
 * A standalone program that serves a {@link NodeDisk} for a node on a remote host. It prints a line
 * when it is ready, answers each request line on standard input with one line, and unmounts the
 * disk at end of input.
 */
public final class DiskAgent {

  /**
   * The requests. A request line consists of the constant's name and its space-separated arguments.
   */
  public enum Request {
    /**
     * Announces that the node is about to start, unless it is already running. Returns the number
     * of its incarnation.
     */
    BEGIN_INCARNATION,
    /**
     * Asks whether the disk returned an injected error to the incarnation with the given number.
     */
    HAD_INJECTED_ERROR,
    /** Reports that the node has been killed. */
    NODE_KILLED,
    /** Deletes all of the node's files, durably. */
    ERASE,
    /** Sets the disk's fault {@linkplain #encode state}. */
    SET_STATE,
    /** Probes the disk and returns the observed state. */
    PROBE
  }

  /**
   * Prefix of a successful response. Lines without a known prefix come from the JVM, such as
   * warnings.
   */
  public static final String SUCCESS_PREFIX = "done: ";

  /** Prefix of an error response, which is followed by the reason. */
  public static final String ERROR_PREFIX = "failed: ";

  /** Prefix of the lines before a response that each have one {@linkplain #decodeLoss loss}. */
  public static final String LOSS_PREFIX = "lost: ";

  /** Prefix of the lines before a response that say why a power loss has kept unsynced data. */
  public static final String KEPT_PREFIX = "kept: ";

  private final NodeDisk disk;
  private final BooleanSupplier isNodeRunning;

  /** For each incarnation of the node, whether the disk returned an injected error to it. */
  private final List<BooleanSupplier> injectedErrorByIncarnation = new ArrayList<>();

  private DiskAgent(NodeDisk disk, BooleanSupplier isNodeRunning) {
    this.disk = disk;
    this.isNodeRunning = isNodeRunning;
  }

  /** Returns the class path of the local jars that the agent needs. */
  public static String classPath() {
    return Stream.of(
            DiskAgent.class,
            DiskFaultSupport.class,
            DiskState.class,
            DiskLoss.class,
            Native.class,
            ImmutableMap.class)
        .map(type -> Plugins.codeSourceOf(type).toString())
        .distinct()
        .collect(Collectors.joining(":"));
  }

  /**
   * Mounts the disk and serves requests until standard input ends.
   *
   * @param arguments the data directory; the path of a file that exists while the node is running;
   *     and a seed that determines which unsynced writes survive a power loss
   */
  public static void main(String[] arguments) throws IOException {
    Optional<String> missing = DiskFaultSupport.missingPrerequisite(ClusterKind.PROCESS);
    if (missing.isPresent()) {
      System.out.println(ERROR_PREFIX + "disk faults require " + missing.get());
      return;
    }
    NodeDisk disk;
    try {
      disk =
          NodeDisk.mount(Path.of(arguments[0]), new SplittableRandom(Long.parseLong(arguments[2])));
    } catch (IOException e) {
      System.out.println(ERROR_PREFIX + e.getMessage());
      return;
    }
    disk.setListeners(
        losses -> losses.forEach(loss -> System.out.println(encodeLoss(loss))),
        reason -> System.out.println(KEPT_PREFIX + reason));
    try {
      new DiskAgent(disk, () -> Files.exists(Path.of(arguments[1]))).serveStandardInput();
    } finally {
      disk.close();
    }
  }

  private void serveStandardInput() throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.out.println(SUCCESS_PREFIX);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      List<String> fields = Splitter.on(' ').limit(2).splitToList(line);
      try {
        System.out.println(
            SUCCESS_PREFIX + handle(Request.valueOf(fields.getFirst()), fields.getLast()));
      } catch (IOException e) {
        System.out.println(ERROR_PREFIX + e.getMessage());
      }
    }
  }

  private String handle(Request request, String argument) throws IOException {
    return switch (request) {
      case BEGIN_INCARNATION -> {
        if (injectedErrorByIncarnation.isEmpty() || !isNodeRunning.getAsBoolean()) {
          injectedErrorByIncarnation.add(disk.beginIncarnation());
        }
        yield Integer.toString(injectedErrorByIncarnation.size() - 1);
      }
      case HAD_INJECTED_ERROR ->
          Boolean.toString(
              injectedErrorByIncarnation.get(Integer.parseInt(argument)).getAsBoolean());
      case NODE_KILLED -> {
        disk.onNodeKilled();
        yield "";
      }
      case ERASE -> {
        disk.erase();
        yield "";
      }
      case SET_STATE -> {
        disk.setState(decode(argument), isNodeRunning);
        yield "";
      }
      case PROBE -> encode(disk.probe(isNodeRunning.getAsBoolean()));
    };
  }

  private static String encodeLoss(DiskLoss loss) {
    return LOSS_PREFIX
        + String.join(
            " ",
            loss.kind().name(),
            loss.fileSystems().stream().map(Enum::name).collect(Collectors.joining(",")),
            URLEncoder.encode(loss.file(), StandardCharsets.UTF_8));
  }

  /** Decodes a line that starts with {@link #LOSS_PREFIX}. */
  public static DiskLoss decodeLoss(String line) {
    List<String> parts = Splitter.on(' ').splitToList(line.substring(LOSS_PREFIX.length()));
    return new DiskLoss(
        DiskLoss.Kind.valueOf(parts.get(0)),
        URLDecoder.decode(parts.get(2), StandardCharsets.UTF_8),
        Splitter.on(',')
            .splitToStream(parts.get(1))
            .map(FileSystemType::valueOf)
            .collect(toImmutableSet()));
  }

  /** Encodes {@code state} for requests and responses. */
  public static String encode(DiskState state) {
    return state.syncDelay()
        + " "
        + state.full()
        + " "
        + state.failing()
        + " "
        + state.losesUnsyncedWrites();
  }

  /** Decodes a state that {@link #encode} encoded. */
  public static DiskState decode(String encoded) {
    List<String> parts = Splitter.on(' ').splitToList(encoded);
    return new DiskState(
        Duration.parse(parts.get(0)),
        Boolean.parseBoolean(parts.get(1)),
        Boolean.parseBoolean(parts.get(2)),
        Boolean.parseBoolean(parts.get(3)));
  }
}
