package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.WaitResponse;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.NodeExit;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.apache.commons.io.function.Uncheck;

/**
 * One incarnation of a node's container, created before the container starts. It appends the
 * container's output to the node's log and reports an unexpected exit. Whether an exit is expected
 * is tracked per incarnation, because the notification may arrive after the next one has started.
 */
final class ContainerIncarnation {

  private static final long LOG_TIMEOUT_SECONDS = 3;

  private final DockerClient client;
  private final String containerId;
  private final String node;
  private final EngineMonitor engineMonitor;
  private final BooleanSupplier hadInjectedDiskError;
  private final IntPredicate isExitAcceptable;
  private final Path log;
  private final NodeLogWriter output;
  private volatile AllowedExit allowedExit = AllowedExit.NONE;
  private volatile boolean hasExited;
  private volatile boolean isKilled;
  private volatile boolean mustExitOrderly;
  private volatile boolean exitConfirmed;

  /**
   * Creates an incarnation.
   *
   * @param isExitAcceptable called with the exit code of an exit that the harness did not request;
   *     returns whether that exit is acceptable
   */
  ContainerIncarnation(
      DockerClient client,
      String containerId,
      String node,
      Path log,
      EngineMonitor engineMonitor,
      BooleanSupplier hadInjectedDiskError,
      IntPredicate isExitAcceptable)
      throws IOException {
    this.client = client;
    this.containerId = containerId;
    this.node = node;
    this.engineMonitor = engineMonitor;
    this.hadInjectedDiskError = hadInjectedDiskError;
    this.isExitAcceptable = isExitAcceptable;
    this.log = log;
    this.output = new NodeLogWriter(log);
  }

  /**
   * Attaches to the container's output and starts logging it. The container need not be running
   * yet.
   */
  void attachOutput() {
    client
        .attachContainerCmd(containerId)
        .withStdOut(true)
        .withStdErr(true)
        .withFollowStream(true)
        .exec(output);
    try {
      output.awaitStarted(LOG_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Registers a callback for the exit of the running container. Does not block. */
  void watchForExit() {
    client.waitContainerCmd(containerId).exec(new ExitCallback());
  }

  private final class ExitCallback extends ResultCallback.Adapter<WaitResponse> {

    @Override
    public void onNext(WaitResponse exit) {
      hasExited = true;
      awaitLog();
      boolean crashedInShutdown =
          mustExitOrderly && !AllowedExit.ORDERLY.includes(exit.getStatusCode(), log);
      if ((!crashedInShutdown && allowedExit.includes(exit.getStatusCode(), log))
          || hadInjectedDiskError.getAsBoolean()) {
        return;
      }
      if (!crashedInShutdown && isExitAcceptable.test(exit.getStatusCode())) {
        allowedExit = AllowedExit.ANY;
      } else {
        exitConfirmed = engineMonitor.reportExit(new NodeExit(node, exit.getStatusCode()));
      }
    }

    @Override
    public void onError(Throwable failure) {
      if (!hasExited && allowedExit == AllowedExit.NONE) {
        engineMonitor.reportMonitoringFailure(failure);
      }
      super.onError(failure);
    }
  }

  /** Records that Faultline is about to kill or stop this incarnation. */
  void markKilled() {
    allowedExit = AllowedExit.ANY;
    isKilled = true;
  }

  /** Like {@link #markKilled}, but a crash is still reported, unless a fault excuses it. */
  void markTerminating() {
    mustExitOrderly = allowedExit != AllowedExit.ANY;
    markKilled();
  }

  /** Returns whether this incarnation has exited, or is being killed. */
  boolean isExitedOrKilled() {
    return hasExited || isKilled;
  }

  /** Sets which exits of this incarnation are expected from now on. */
  void setAllowedExit(AllowedExit exits) {
    allowedExit = isKilled ? AllowedExit.ANY : exits;
  }

  /** Returns whether an exit is expected, or is explained by an injected disk error. */
  boolean isExitExpected() {
    return allowedExit != AllowedExit.NONE || hadInjectedDiskError.getAsBoolean();
  }

  /**
   * Returns whether it has been confirmed that the container exited on its own, and not because the
   * engine shut down.
   */
  boolean isExitConfirmed() {
    return exitConfirmed;
  }

  /** Waits briefly for the container's remaining output, then closes the log. */
  void awaitLog() {
    try {
      output.awaitCompletion(LOG_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      output.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      engineMonitor.reportMonitoringFailure(e);
    }
  }

  void close() throws IOException {
    output.close();
  }

  /** Appends a container's standard output and standard error to its node's log file. */
  static final class NodeLogWriter extends ResultCallback.Adapter<Frame> {

    private final OutputStream file;

    NodeLogWriter(Path log) throws IOException {
      Files.createDirectories(log.toAbsolutePath().getParent());
      this.file = Files.newOutputStream(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Override
    public synchronized void onNext(Frame frame) {
      Uncheck.run(() -> file.write(frame.getPayload()));
    }

    @Override
    public void close() throws IOException {
      super.close();
      synchronized (this) {
        file.close();
      }
    }
  }
}
