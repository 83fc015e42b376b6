package dev.faultline.harness.unmodified;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.ArrayList;
import java.util.List;

/**
 * The shutdown hooks of one simulated process, which run when it exits but not when it is killed.
 * Mirrors the JDK's ApplicationShutdownHooks.
 */
final class ExitHooks {

  private final List<Thread> hooks = new ArrayList<>();
  private boolean isShuttingDown;

  void add(Thread hook) {
    checkNotShuttingDown();
    if (hooks.contains(hook)) {
      throw new IllegalArgumentException("Hook previously registered");
    }
    if (hook.isAlive()) {
      throw new IllegalArgumentException("Hook already running");
    }
    hooks.add(hook);
  }

  boolean remove(Thread hook) {
    checkNotShuttingDown();
    return hooks.remove(hook);
  }

  private void checkNotShuttingDown() {
    if (isShuttingDown) {
      throw new IllegalStateException("Shutdown in progress");
    }
  }

  /**
   * Runs all hooks concurrently and waits for them. Returns false without running them if shutdown
   * has already begun.
   */
  boolean run() {
    if (isShuttingDown) {
      return false;
    }
    isShuttingDown = true;
    hooks.forEach(Thread::start);
    hooks.forEach(Uninterruptibles::joinUninterruptibly);
    return true;
  }
}
