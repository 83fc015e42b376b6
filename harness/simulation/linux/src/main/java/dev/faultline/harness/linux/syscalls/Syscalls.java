package dev.faultline.harness.linux.syscalls;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.task.SignalTimers;
import dev.faultline.harness.linux.task.SimulatedKernel;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.NodeWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/** Connects every emulated system call to its handler. */
public final class Syscalls {

  private Syscalls() {}

  /**
   * Creates a simulated kernel whose programs use {@code network}. The other parameters are those
   * of {@link SimulatedKernel}.
   */
  public static SimulatedKernel createKernel(
      VirtualScheduler scheduler,
      LoopbackNetwork network,
      RandomGenerator random,
      NodeWatch watch,
      Path clusterDirectory)
      throws IOException {
    EmulatedFds files = new EmulatedFds(network);
    SyscallTable calls = new SyscallTable(files);
    files.registerIn(calls);
    SimulatedKernel kernel = new SimulatedKernel(scheduler, random, watch, calls, clusterDirectory);
    calls.register(kernel.futexes(), SystemCall.FUTEX);
    new ClockCalls(scheduler::nowNanos).registerIn(calls);
    new SignalTimers(scheduler, kernel.lifecycle().signals()).registerIn(calls);
    new SystemInfoCalls(scheduler::nowNanos, network).registerIn(calls);
    SystemInfoFiles systemFiles =
        new SystemInfoFiles(scheduler::nowNanos, network, new LoaderCache(clusterDirectory));
    systemFiles.registerIn(calls);
    new StatCalls(scheduler::nowNanos, systemFiles).registerIn(calls);
    new SchedulingCalls().registerIn(calls);
    new UserCalls().registerIn(calls);
    new XattrCalls().registerIn(calls);
    new SharedMemoryCalls().registerIn(calls);
    new SemaphoreCalls(scheduler::nowNanos).registerIn(calls);
    calls.register(new GetdentsCalls(scheduler::nowNanos), SystemCall.GETDENTS64);
    new ProcessCalls(kernel.lifecycle()).registerIn(calls);
    calls.register(new ChildWaitCalls(), SystemCall.WAIT4, SystemCall.WAITID);
    new FifoCalls().registerIn(calls);
    new AioCalls(scheduler.forAnyThread()).registerIn(calls);
    new DirectIoCalls().registerIn(calls);
    new DiskCalls(scheduler.forAnyThread()).registerIn(calls);
    new DirectoryEntryCalls().registerIn(calls);
    new ContainerLogCalls().registerIn(calls);
    new FdLinkCalls().registerIn(calls);
    return kernel;
  }
}
