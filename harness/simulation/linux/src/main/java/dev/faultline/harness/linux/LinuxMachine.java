package dev.faultline.harness.linux;

import dev.faultline.harness.simulation.UnmodifiedServers.Surroundings;
import dev.faultline.harness.simulation.WorldFault;
import dev.faultline.harness.simulation.WorldSettings;
import dev.faultline.harness.unmodified.NodeMachine;
import dev.faultline.harness.unmodified.descriptors.LoopbackNetwork;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The machine of a node that is a Linux program. */
final class LinuxMachine implements NodeMachine {

  /** Returns the world that all machines share. */
  interface Worlds {
    LinuxWorld world() throws IOException;
  }

  private final Setup setup;
  private final Surroundings around;
  private final LoopbackNetwork network;
  private final int place;
  private final ProgramFile program;
  private final Worlds worlds;
  private final LinuxClock clock;
  private final LinuxDisk disk;
  private final FileSystemView view;
  private int lives;
  private @Nullable LinuxNode node;
  private @Nullable String missed;

  /**
   * Makes one.
   *
   * @param place its number among the machines of the world
   * @param lives how many others of its name had before
   */
  LinuxMachine(
      Setup setup,
      Surroundings around,
      LoopbackNetwork network,
      int place,
      int lives,
      ProgramFile program,
      FileSystemView view,
      Worlds worlds)
      throws IOException {
    this.setup = setup;
    this.around = around;
    this.network = network;
    this.place = place;
    this.lives = lives;
    this.program = program;
    this.view = view;
    this.worlds = worlds;
    this.clock = new LinuxClock(setup.clock());
    FileMetadata.permitAsUsual(setup.folder());
    this.disk =
        new LinuxDisk(
            setup.folder(),
            around.seed().fork("disk of " + setup.node()).random(),
            around.settings().calm(),
            around.breaksDisks() || around.settings().share(WorldFault.FLICKER) > 0,
            setup.powerFails());
  }

  @Override
  public List<String> differences() {
    return List.of();
  }

  @Override
  public void start() throws IOException {
    LinuxWorld world = worlds.world();
    lives++;
    int life = lives;
    LinuxNode begun =
        new LinuxNode(
            setup.node(),
            place,
            life,
            clock,
            around.seed().fork("chance of " + setup.node() + ", life " + life).random(),
            disk,
            view,
            around.scheduler()::nowNanos,
            setup.log(),
            status -> around.scheduler().post(() -> exited(life, status)));
    node = begun;
    missed = null;
    disk.programBegins();
    try {
      world.trace(() -> {
        try {
          world
              .lives()
              .start(
                  begun,
                  program.command(),
                  program.environment(view.directories().home()),
                  setup.folder());
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Tells of the end of a program, unless it was killed meanwhile. */
  private void exited(int life, int status) {
    if (node != null && life == lives) {
      int signal = status & 0x7f;
      setup.exited().accept(signal == 0 ? status >> Byte.SIZE & 0xff : 128 + signal);
    }
  }

  @Override
  public void kill() throws IOException {
    LinuxNode last = node;
    if (last != null) {
      node = null;
      LinuxWorld world = worlds.world();
      world.trace(() -> world.lives().killAll(last));
      programHasEnded();
      missed = last.missed();
    }
  }

  @Override
  public void losePower() throws IOException {
    if (node != null) {
      network.losePower(node);
    }
    kill();
    disk.losePower();
    view.directories().losePower();
  }

  private void programHasEnded() throws IOException {
    if (disk.programHasEnded()) {
      view.directories().losePower();
    }
  }

  /** Lets go of what it has of this machine; its program has ended. */
  void close() throws IOException {
    disk.close();
  }

  @Override
  public void pause() {
    if (node != null) {
      node.pause();
    }
  }

  @Override
  public void resume() {
    if (node != null) {
      try {
        worlds.world().resume(node);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void become(WorldSettings settings) {
    try {
      disk.become(settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void setDisk(DiskState state) {
    disk.become(state);
    if (node == null) { // It may have been killed before its power fails.
      try {
        programHasEnded();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public DiskState disk() {
    return disk.planned();
  }

  @Override
  public boolean hasDiskRefused() {
    return disk.hasRefused();
  }

  @Override
  public @Nullable String missed() {
    return missed;
  }
}
