package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.WorldSettings;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The machine of one node, through all its lives: it runs one program again and again, and keeps
 * its disk. All methods are called by tasks of the run's loop, and none of them waits.
 */
public interface NodeMachine {

  /**
   * What a machine is made of.
   *
   * @param node the name of the node, which its links have too
   * @param launch how its program is started
   * @param folder the program's data directory and initial working directory; it exists
   * @param output an existing directory for assertions and histories, where it may write too
   * @param log the file that takes what the program prints, after what is in it already; its folder
   *     is there
   * @param clock what the program sees of the time
   * @param exited told by a task of the loop of the exit code of a program that has ended by
   *     itself; never of one that was {@linkplain #kill killed} before
   * @param powerFails called by any thread when chance has the power fail: the cluster then calls
   *     {@link #losePower}
   */
  record Setup(
      String node,
      Launch launch,
      Path folder,
      Path output,
      Path log,
      SimulatedClock clock,
      IntConsumer exited,
      Runnable powerFails) {}

  /** Returns what people should know who compare the program with a process of its own. */
  List<String> differences();

  /** Starts the program, which does not run. */
  void start() throws IOException;

  /**
   * Ends the program at once, if it runs. Its operating system goes on: what was written is kept,
   * and peers see that connections close. Also called after a program has ended by itself.
   */
  void kill() throws IOException;

  /**
   * Ends the program with its operating system: peers hear nothing, and unsynced writes are lost.
   */
  void losePower() throws IOException;

  /** Lets no thread of the program run, until {@link #resume}; time goes on meanwhile. */
  void pause();

  /** Lets a paused program go on. */
  void resume();

  /** Makes the machine as bad as {@code settings} say. What was written by now is durable. */
  void become(WorldSettings settings);

  /**
   * Makes the disk as bad as a plan has it.
   *
   * @throws UnsupportedOperationException if the plan cannot make it fail
   */
  void setDisk(DiskState state);

  /** Returns what a plan has made of the disk. */
  DiskState disk();

  /**
   * Returns how often the program has had something synced, through all its lives; 0 if unknown.
   */
  default long syncs() {
    return 0;
  }

  /** Tells whether the disk has refused anything in the program's life, or in its last one. */
  boolean hasDiskRefused();

  /**
   * Returns what the program wanted last and the simulation does not have, so that its end may not
   * be its own fault; null if it got all.
   */
  @Nullable String missed();
}
