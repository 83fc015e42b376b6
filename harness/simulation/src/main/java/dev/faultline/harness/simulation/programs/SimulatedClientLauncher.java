package dev.faultline.harness.simulation.programs;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.harness.system.machine.RunCertificates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client program inside the simulation. Each process has its own machine, into which no
 * faults are injected, and emulated pipes as its standard input and output. On the network it has
 * the name of the {@link ClientHost}, so its links are those of any other client.
 */
final class SimulatedClientLauncher implements ClientLauncher {

  private final NodePrograms.Machines machines;
  private final Scheduler scheduler;
  private final SimulatedClock clock = SimulatedClock.exact();
  private final Path scratchDirectory;
  private final Path sharedDirectory;
  private final Path log;
  private final Optional<TlsFiles> tls;
  private final Set<Child> children = new LinkedHashSet<>();
  private int startedCount;

  /** Creates a launcher that keeps its files in {@code scratchDirectory}, which need not exist. */
  SimulatedClientLauncher(
      NodePrograms.Machines machines, SimulationContext context, ScratchFolder scratch)
      throws IOException {
    this.machines = machines;
    this.scheduler = context.scheduler();

    this.scratchDirectory = scratch.path().resolve("client.program");
    this.sharedDirectory = Files.createDirectories(scratchDirectory.resolve("shared"));
    this.log = ClientLauncher.logIn(context.logDirectory());
    this.tls =
        context
            .certificates()
            .map(_ -> RunCertificates.clientFilesIn(scratch.forLinux().toVisible(sharedDirectory)));
    if (context.certificates().isPresent()) {
      context.certificates().get().writeClient(sharedDirectory);
    }
  }

  @Override
  public Handle start(Launch launch, Path directory, Listener listener) {
    Child child = new Child(listener);
    children.add(child);
    try {
      child.start(launch, directory, ++startedCount);
    } catch (IOException | EnvironmentException e) {
      scheduler.post(() -> listener.onLaunchFailure(StageFailure.message(e)));
    }
    return child;
  }

  @Override
  public Path log() {
    return log;
  }

  @Override
  public Optional<TlsFiles> tls() {
    return tls;
  }

  @Override
  public void close() {
    List.copyOf(children).forEach(Child::kill);
  }

  private final class Child implements Handle {
    private final Listener listener;
    private final PipeEnd input = PipeEnd.create(() -> ClientHost.NAME);
    private final PipeEnd output = PipeEnd.create(() -> ClientHost.NAME);
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    private @Nullable NodeMachine machine;
    private boolean isTransferScheduled;

    Child(Listener listener) {
      this.listener = listener;
    }

    void start(Launch launch, Path directory, int number) throws IOException, EnvironmentException {
      Path home = Files.createDirectory(scratchDirectory.resolve(Integer.toString(number)));
      List<String> words = new ArrayList<>(SimulatedCommands.SHELL_WRAPPER);
      words.add(directory.toString());
      words.addAll(launch.words());
      Launch wrapped =
          new Launch(words, ImmutableMap.of("HOME", home.toString(), "TMPDIR", home.toString()))
              .with(launch.environment());
      machine =
          machines.commandMachine(
              new NodeMachine.Setup(
                  ClientHost.NAME,
                  UserPath.addIfNeeded(wrapped),
                  home,
                  sharedDirectory,
                  log,
                  clock,
                  this::onExit,
                  () -> {}),
              number);
      input.writeEnd().watch(_ -> scheduleTransfer());
      output.watch(_ -> scheduleTransfer());
      machine.startWithStreams(input, output.writeEnd());
    }

    /** Watchers run inside the program's system call, where the listener must not kill it. */
    private void scheduleTransfer() {
      if (!isTransferScheduled && children.contains(this)) {
        isTransferScheduled = true;
        scheduler.after(
            0,
            () -> {
              isTransferScheduled = false;
              flushInput();
              forwardOutput();
            });
      }
    }

    private void flushInput() {
      while (!unsent.isEmpty() && input.writeEnd().write(unsent.element()) > 0) {
        unsent.removeIf(buffer -> !buffer.hasRemaining());
      }
    }

    private void forwardOutput() {
      byte[] bytes = new byte[output.available()];
      if (output.read(ByteBuffer.wrap(bytes)) > 0) {
        listener.onOutput(bytes);
      }
    }

    private void onExit(int code) {
      forwardOutput();
      kill();
      String feature = code == 0 ? null : Objects.requireNonNull(machine).unsupportedFeature();
      if (feature == null) {
        listener.onExit(code);
      } else {
        listener.onLaunchFailure(RefusalMessage.of("it", code, feature, log));
      }
    }

    @Override
    public void write(byte[] bytes) {
      unsent.add(ByteBuffer.wrap(bytes));
      flushInput();
    }

    @Override
    public void kill() {
      if (children.remove(this) && machine != null) {
        Uncheck.run(machine::kill);
      }
    }
  }
}
