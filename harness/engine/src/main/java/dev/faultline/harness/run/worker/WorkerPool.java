package dev.faultline.harness.run.worker;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each simulation of unmodified programs to a JVM that it has to itself. That is this JVM
 * if possible, and otherwise a worker process, which is started on demand and then reused.
 * Thread-safe.
 */
public final class WorkerPool implements Closeable {
  /** A patched JVM is replaced after this many runs, since each run leaks some memory. */
  public static final int MAX_PATCHED_RUNS = 100;

  /** A patched JVM also keeps each system's classes. Two builds often take turns. */
  private static final int MAX_PATCHED_SYSTEMS = 2;

  private static volatile boolean isThisJvmRetired;

  private final WorkerLauncher launcher;
  private final boolean isThisJvmPatched =
      PatchedJvm.find().filter(PatchedJvm::isThisJvmPatched).isPresent();
  private final List<Lease> waiting = new ArrayList<>();
  private final List<Lease> active = new ArrayList<>();
  private final Deque<Worker> idle = new ArrayDeque<>();
  private int size = 1;
  private boolean isThisJvmUsable = true;
  private @Nullable WorkerProcess standby;

  /** A worker process, and the system of each run that it has executed. */
  private record Worker(WorkerProcess process, boolean isPatched, List<String> systems) {
    boolean accepts(String system, boolean needsPatch) {
      return process.isUsable()
          && isPatched == needsPatch
          && (!isPatched
              || (systems.size() < MAX_PATCHED_RUNS
                  && (systems.contains(system)
                      || systems.stream().distinct().count() < MAX_PATCHED_SYSTEMS)));
    }
  }

  /** Creates a pool for one run at a time. */
  public WorkerPool(WorkerLauncher launcher) {
    this.launcher = launcher;
  }

  /**
   * Keeps all later runs out of this JVM, because a thread is stuck in the task of a simulation.
   */
  public static void retireThisJvm() {
    isThisJvmRetired = true;
  }

  static boolean isThisJvmRetired() {
    return isThisJvmRetired;
  }

  /** Returns the number of runs that may execute at once. */
  public synchronized int size() {
    return size;
  }

  /** Raises the size to {@code wanted}, as far as memory allows. */
  public synchronized void growTo(int wanted) {
    if (wanted > size) {
      size = Math.clamp(WorkerCount.fittingInMemory(), size, wanted);
      admitWaiting();
    }
  }

  /** Blocks until {@code request} may execute. Requests are admitted in order. */
  public Lease acquire(RunRequest request) {
    Lease lease = new Lease(request);
    synchronized (this) {
      waiting.add(lease);
      admitWaiting();
    }
    lease.admitted.join();
    return lease;
  }

  private void admitWaiting() {
    for (Lease lease : List.copyOf(waiting)) {
      if (active.size() < size) {
        // In a patched JVM, the coordinator's threads must rest during a simulation, because they
        // share the JDK's locks with simulated threads.
        lease.isLocal =
            isThisJvmUsable
                && !isThisJvmRetired
                && !lease.needsPatch
                && !(isThisJvmPatched && size > 1)
                && active.stream().noneMatch(other -> other.isLocal);
        lease.worker = lease.isLocal ? null : idle.pollLast();
        waiting.remove(lease);
        active.add(lease);
        lease.admitted.complete(true);
      }
    }
  }

  /** Makes sure that the nodes' files are deleted even if this JVM is killed while it simulates. */
  public synchronized void guardLocalRuns() throws IOException, EnvironmentException {
    // A patched JVM is the child of the command, and cleans up when that dies.
    if (standby == null && !isThisJvmPatched) {
      standby = WorkerProcess.standby(launcher.command(false));
    }
  }

  /** Ends the workers. All leases must have been closed. */
  @Override
  public synchronized void close() throws IOException {
    idle.forEach(worker -> worker.process.requestExit());
    if (standby != null) {
      standby.dismiss();
      standby = null;
    }
    while (!idle.isEmpty()) {
      idle.remove().process.close();
    }
  }

  /** The exclusive use of one JVM for one run. */
  public final class Lease implements AutoCloseable {
    private final String system;
    private final boolean needsPatch;
    private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();
    private boolean isLocal;
    private @Nullable Worker worker;

    private Lease(RunRequest request) {
      system = request.scenario().cluster().system();
      needsPatch = request.needsPatchedJvm();
    }

    /** Returns whether the run is to execute in this JVM. */
    public boolean isLocal() {
      return isLocal;
    }

    /** Returns the process for a run that is not local, and starts it if necessary. */
    public WorkerProcess process() throws IOException, EnvironmentException {
      boolean isPatched = needsPatch || isThisJvmPatched;
      if (worker != null && !worker.accepts(system, isPatched)) {
        retire();
      }
      if (worker == null) {
        worker =
            new Worker(
                new WorkerProcess(launcher.command(isPatched)), isPatched, new ArrayList<>());
      }
      worker.systems.add(system);
      return worker.process;
    }

    /** Keeps later runs out of this JVM, because an error has left it in an unknown state. */
    public void retire() throws IOException {
      synchronized (WorkerPool.this) {
        isThisJvmUsable &= !isLocal;
      }
      if (worker != null) {
        worker.process.close();
        worker = null;
      }
    }

    @Override
    public void close() throws IOException {
      if (worker != null && !worker.process.isUsable()) {
        retire(); // Its stuck thread would use a core.
      }
      synchronized (WorkerPool.this) {
        active.remove(this);
        if (worker != null) {
          idle.add(worker);
        }
        admitWaiting();
      }
    }
  }
}
