package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A simulated process must learn the same about its threads as one in a plain JVM. */
class ThreadIntrospectionIT {

  @TempDir Path directory;

  /** Starts threads in every state, and prints what each API reports about them. */
  static final class Inspector {

    private static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
    private static final List<Thread> THREADS = new ArrayList<>();

    private interface Body {
      void run() throws Exception;
    }

    private static Thread start(ThreadGroup group, String name, Body body) {
      Thread thread =
          new Thread(
              group,
              () -> {
                try {
                  body.run();
                } catch (InterruptedException _) {
                  // The thread ends.
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              },
              name);
      thread.setDaemon(true);
      thread.start();
      THREADS.add(thread);
      return thread;
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
      while (!condition.getAsBoolean()) {
        Thread.sleep(1);
      }
    }

    private static boolean isIn(Thread thread, String method) {
      return Stream.of(thread.getStackTrace()).anyMatch(at -> at.getMethodName().equals(method));
    }

    private static void enterBoth(Object first, Object second, CyclicBarrier barrier)
        throws Exception {
      synchronized (first) {
        barrier.await();
        synchronized (second) {
          System.out.println("no deadlock");
        }
      }
    }

    @SuppressWarnings("LockNotBeforeTry") // The threads deadlock on purpose.
    private static void lockBoth(Lock first, Lock second, CyclicBarrier barrier) throws Exception {
      first.lock();
      barrier.await();
      second.lock();
    }

    @SuppressWarnings("WaitNotInLoop") // Only an interrupt ends the wait.
    private static void waitOn(Object monitor) throws InterruptedException {
      synchronized (monitor) {
        monitor.wait();
      }
    }

    /** Returns the group of the threads that an interrupt ends. */
    private static ThreadGroup startThreads(ServerSocket server) throws InterruptedException {
      ThreadGroup main = Thread.currentThread().getThreadGroup();
      ThreadGroup group = new ThreadGroup("workers");
      Object plain = new Object();
      Object list = new ArrayList<String>();
      CyclicBarrier monitors = new CyclicBarrier(2);
      Thread a = start(main, "monitor-a", () -> enterBoth(plain, list, monitors));
      Thread b = start(main, "monitor-b", () -> enterBoth(list, plain, monitors));
      ReentrantLock one = new ReentrantLock();
      ReentrantLock other = new ReentrantLock();
      CyclicBarrier locks = new CyclicBarrier(2);
      Thread c = start(main, "lock-a", () -> lockBoth(one, other, locks));
      Thread d = start(main, "lock-b", () -> lockBoth(other, one, locks));
      Thread acceptor = start(main, "acceptor", server::accept);
      Thread sleeper = start(group, "sleeper", () -> Thread.sleep(TimeUnit.HOURS.toMillis(1)));
      Thread waiter = start(group, "waiter", () -> waitOn(new Object()));
      Thread parker = start(group, "parker", () -> new CountDownLatch(1).await());
      await(() ->
          one.hasQueuedThreads()
              && other.hasQueuedThreads()
              && Stream.of(a, b).allMatch(each -> each.getState() == Thread.State.BLOCKED)
              && Stream.of(c, d, waiter, parker)
                  .allMatch(each -> each.getState() == Thread.State.WAITING)
              && BEAN.findMonitorDeadlockedThreads() != null
              && sleeper.getState() == Thread.State.TIMED_WAITING
              && isIn(acceptor, "implAccept"));
      return group;
    }

    private static void print(String what, Object value) {
      System.out.println(what + ": " + value);
    }

    private static List<String> names(long[] ids) {
      return Stream.of(BEAN.getThreadInfo(ids)).map(ThreadInfo::getThreadName).sorted().toList();
    }

    private static List<String> framesOfProgram(StackTraceElement[] stack) {
      return Stream.of(stack)
          .filter(frame -> frame.getClassName().equals(Inspector.class.getName()))
          .map(StackTraceElement::getMethodName)
          .toList();
    }

    private static void describe(Thread thread) {
      ThreadInfo info = BEAN.getThreadInfo(new long[] {thread.threadId()}, true, true)[0];
      print(
          info.getThreadName(),
          Arrays.asList(
              thread.getThreadGroup().getName(),
              thread.getState(),
              info.getThreadState(),
              info.isDaemon(),
              info.getLockInfo() == null ? null : info.getLockInfo().getClassName(),
              info.getLockOwnerName(),
              Stream.of(info.getLockedMonitors())
                  .map(held ->
                      held.getClassName() + " in " + held.getLockedStackFrame().getMethodName())
                  .toList(),
              framesOfProgram(info.getStackTrace()),
              framesOfProgram(Objects.requireNonNull(Thread.getAllStackTraces().get(thread))),
              BEAN.getThreadInfo(thread.threadId()).getStackTrace().length,
              BEAN.getThreadInfo(thread.threadId(), 1).getStackTrace().length));
      if (thread.getName().startsWith("lock")) {
        print("synchronizers", info.getLockedSynchronizers().length);
      }
    }

    /** A plain JVM has threads of its own, so counts are compared as differences. */
    private static long[] counts() {
      return new long[] {
        BEAN.getThreadCount(),
        BEAN.getDaemonThreadCount(),
        BEAN.getPeakThreadCount(),
        BEAN.getTotalStartedThreadCount(),
        BEAN.getAllThreadIds().length,
        BEAN.dumpAllThreads(false, false).length,
        Thread.getAllStackTraces().size()
      };
    }

    private static void printCountsSince(long[] before) {
      long[] now = counts();
      Arrays.setAll(now, i -> now[i] - before[i]);
      print("counts", Arrays.toString(now));
      Thread[] all = new Thread[Thread.activeCount()];
      print("enumerated", Thread.enumerate(all));
      print("active", Stream.of(all).map(Thread::getName).sorted().toList());
    }

    /** Uses reflection, because javac warns about sun.misc.Signal unconditionally. */
    private static void printSignalHandlers() throws ReflectiveOperationException {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Method handle = signal.getMethod("handle", signal, handler);
      Object mine =
          Proxy.newProxyInstance(
              handler.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> null);
      Object standard = handler.getField("SIG_DFL").get(null);
      Object winch = signal.getConstructor(String.class).newInstance("WINCH");
      print("first handler is SIG_DFL", standard.equals(handle.invoke(null, winch, mine)));
      print(
          "second handler is the program's",
          mine.getClass().isInstance(handle.invoke(null, winch, standard)));
      Object term = signal.getConstructor(String.class).newInstance("TERM");
      Object terminator = handle.invoke(null, term, mine);
      handler.getMethod("handle", signal).invoke(terminator, term); // Exits.
    }

    public static void main(String[] unused) throws Exception {
      try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        BEAN.resetPeakThreadCount();
        long[] before = counts();
        printCountsSince(before);
        ThreadGroup workers = startThreads(server);
        printCountsSince(before);
        describe(Thread.currentThread());
        THREADS.forEach(Inspector::describe);
        print("monitor deadlock", names(BEAN.findMonitorDeadlockedThreads()));
        print("deadlock", names(BEAN.findDeadlockedThreads()));
        print(
            "group of pools",
            Executors.defaultThreadFactory().newThread(() -> {}).getThreadGroup());
        print("workers", workers.activeCount());
        workers.interrupt();
        await(() -> workers.activeCount() == 0 && BEAN.getThreadCount() == before[0] + 5);
        printCountsSince(before);
        print("terminated", String.valueOf(BEAN.getThreadInfo(THREADS.getLast().threadId())));
        printSignalHandlers();
      }
    }
  }

  @Tag("nightly")
  @Test
  void aSimulatedProcessSeesWhatAPlainJvmSees() throws Exception {
    List<String> expected = SimulatedProgram.runInPlainJvm(Inspector.class, directory);
    assertThat(expected).contains("deadlock: [lock-a, lock-b, monitor-a, monitor-b]");

    // The other process has the same threads, which must stay invisible.
    assertThat(SimulatedProgram.run(Inspector.class, 1, Map.of(), 2, directory))
        .containsExactlyElementsOf(expected);
  }
}
