package dev.faultline.harness.ssh;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterNode;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The node on a host, through all its lives. */
final class HostNode implements ClusterNode {

  /** It takes a while until it is noticed that a machine does not answer. */
  private static final long NOTICED_WITHIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long COPIED_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Brings the files of a node that begins with an empty disk, and returns its command. */
  interface Preparing {
    Launch of(List<String> members) throws IOException;
  }

  private final String name;
  private final SshHost host;
  private final Preparing preparing;

  /** Where the node keeps its data there. */
  private final String data;

  /** Null if it is the machine's own, which cannot be made to fail. */
  private final @Nullable HostDisk disk;

  /** The files here that grow as those of the same name there: its log and its assertions. */
  private final List<Path> copies;

  private final Map<Path, Process> following = new ConcurrentHashMap<>();
  private final ClusterEvents events;
  private final boolean clockMayBeSet;
  private Launch launch;
  private volatile Life life = new Life(() -> false);
  private volatile boolean mayEnd;
  private volatile long mightEndNanos = System.nanoTime() - NOTICED_WITHIN_NANOS;

  /** One life of the node; the first begins when it is started. */
  private static final class Life {

    /** Whether its end was asked for, or has been told. */
    private boolean isSettled;

    private final BooleanSupplier diskIsToBlame;

    Life(BooleanSupplier diskIsToBlame) {
      this.diskIsToBlame = diskIsToBlame;
    }

    synchronized boolean settle() {
      boolean wasSettled = isSettled;
      isSettled = true;
      return !wasSettled;
    }

    synchronized boolean isSettled() {
      return isSettled;
    }
  }

  /**
   * Describes {@code node}, and brings what it needs.
   *
   * @param disk null if it is the machine's own
   * @param output where on this machine its log is to be, and what it tells of itself
   * @param clockMayBeSet whether that holds for the clock of its machine
   */
  HostNode(
      NodeAddresses node,
      SshHost host,
      Preparing preparing,
      @Nullable HostDisk disk,
      ProgramOutput output,
      ClusterEvents events,
      boolean clockMayBeSet)
      throws IOException {
    this.name = node.node();
    this.data = node.dataDirectory();
    this.disk = disk;
    this.host = host;
    this.preparing = preparing;
    this.copies = List.of(output.directory().resolve("node.log"), output.assertions());
    this.events = events;
    this.clockMayBeSet = clockMayBeSet;
    this.launch = preparing.of(List.of());
    Files.createDirectories(output.directory());
  }

  @Override
  public void start() throws IOException {
    List<String> words = new ArrayList<>(List.of("start", "env"));
    launch
        .with(ProgramOutput.ofNode(host.directory()))
        .environment()
        .forEach((key, value) -> words.add(key + "=" + value));
    words.addAll(launch.words());
    host.awaitConnection();
    follow();
    Life last = life;
    Life next = new Life(disk == null ? () -> false : disk.nodeBegins());
    String ended = host.ask(words.toArray(String[]::new));
    // One that runs already goes on with its life.
    if (!ended.equals("runs")) {
      life = next;
      exited(last, ended);
    }
  }

  private void follow() throws IOException {
    for (Path copy : copies) {
      Process current = following.get(copy);
      if (current == null || !current.isAlive()) {
        long known = Files.exists(copy) ? Files.size(copy) : 0;
        following.put(copy, host.files().follow(nameOf(copy), copy, known));
      }
    }
  }

  private static String nameOf(Path copy) {
    return String.valueOf(copy.getFileName());
  }

  /** Tells of an end that nobody has asked for and that no disk is to blame for, once. */
  private void exited(Life of, String code) {
    if (!code.isEmpty() && !mayEnd && of.settle() && !of.diskIsToBlame.getAsBoolean()) {
      events.exited(new NodeExit(name, Integer.parseInt(code)));
    }
  }

  /**
   * Tells the host that the harness lives, and hears how the node is; its disk may be asked then.
   */
  void beat() {
    Life current = life;
    var unused = host.request("beat").thenAcceptAsync(code -> exited(current, code));
  }

  /** Tells whether a fault of a user's own may be restarting the machine. */
  boolean mayRestart() {
    return mayEnd || System.nanoTime() - mightEndNanos < NOTICED_WITHIN_NANOS;
  }

  /** Nothing runs on a machine that is being restarted. */
  private boolean isDown() {
    return !host.isConnected() && mayRestart();
  }

  @Override
  public void kill() throws IOException {
    Life current = life;
    if (!isDown()) {
      exited(current, host.ask("slay"));
      if (disk != null) {
        disk.nodeIsGone();
      }
    }
    current.settle();
  }

  @Override
  public void pause() throws IOException {
    host.ask("halt");
  }

  @Override
  public void resume() throws IOException {
    host.ask("signal", "CONT");
  }

  @Override
  public NodeCondition condition() throws IOException {
    if (isDown()) {
      return NodeCondition.DOWN;
    }
    String seen = host.ask("look");
    return switch (seen) {
      case "running" -> NodeCondition.RUNNING;
      case "paused" -> NodeCondition.PAUSED;
      default ->
          life.isSettled() || mayEnd || life.diskIsToBlame.getAsBoolean()
              ? NodeCondition.DOWN
              : NodeCondition.EXITED;
    };
  }

  @Override
  public void setDisk(DiskState state) throws IOException {
    Objects.requireNonNull(disk, "no disk that can fail").become(state);
  }

  @Override
  public DiskState tryDisk() throws IOException {
    return Objects.requireNonNull(disk, "no disk that can fail").tryOut();
  }

  @Override
  public Set<Capability> moreCapabilities() {
    return clockMayBeSet ? Set.of(Capability.CLOCK_SET) : Set.of();
  }

  /** Sets the machine's clock, for all that runs there. */
  @Override
  public void setClock(ClockState state) throws IOException {
    if (state.ahead().isZero()) {
      host.ask("right");
    } else if (state.period().isZero()) {
      host.ask("wrong", Long.toString(state.ahead().toNanos()));
    } else {
      host.ask(
          "wrong",
          Long.toString(state.ahead().toNanos()),
          BigDecimal.valueOf(state.period().toNanos() / 2, 9).toPlainString());
    }
  }

  @Override
  public ClockReading readClock() throws IOException {
    long askedNanos = System.nanoTime();
    Duration ahead = Duration.ofNanos(Long.parseLong(host.ask("ahead")));
    long halfNanos = (System.nanoTime() - askedNanos) / 2;
    return new ClockReading(askedNanos + halfNanos, halfNanos, askedNanos + halfNanos, ahead);
  }

  @Override
  public Map<String, String> handles() {
    return Map.of("host", host.address());
  }

  /** Also makes up for an end that has not been told yet. */
  @Override
  public void mayEnd(boolean may) throws IOException {
    if (!may && mayEnd && condition() == NodeCondition.DOWN) {
      life.settle();
    }
    if (mayEnd) {
      mightEndNanos = System.nanoTime();
    }
    mayEnd = may;
  }

  @Override
  public void erase() throws IOException {
    Life current = life;
    exited(current, host.ask("erase", data));
    current.settle();
  }

  @Override
  public void join(List<String> members) throws IOException {
    NodeCondition condition = condition();
    if (condition != NodeCondition.RUNNING && condition != NodeCondition.PAUSED) {
      launch = preparing.of(members);
      start();
    }
  }

  @Override
  public void end() throws IOException {
    life.settle();
    host.ask("end");
    for (Map.Entry<Path, Process> each : following.entrySet()) {
      await(each.getKey(), Long.parseLong(host.ask("written", nameOf(each.getKey()))));
      each.getValue().destroy();
    }
  }

  private static void await(Path copy, long bytes) throws IOException {
    long giveUp = System.nanoTime() + COPIED_WITHIN_NANOS;
    while (Files.size(copy) < bytes && System.nanoTime() - giveUp < 0) {
      LockSupport.parkNanos(LOOK_EVERY_NANOS);
    }
  }
}
