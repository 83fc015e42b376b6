package dev.faultline.harness.system.client;

import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.TlsFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Starts the processes of a client program, on this machine or in a simulation. */
public interface ClientLauncher extends Closeable {

  /** Receives the events of one process, in order, each in a task on the event loop. */
  interface Listener {
    /** Receives the next bytes of the standard output. */
    void onOutput(byte[] bytes);

    /** Called after the last output. */
    void onExit(int code);

    /**
     * Called instead of {@link #onExit} if this machine or the simulator cannot run the program.
     */
    void onLaunchFailure(String reason);
  }

  /** Controls one process. Its methods are called on the event loop, and do not block. */
  interface Handle {
    /** Writes to the standard input. Does nothing if the process has closed it. */
    void write(byte[] bytes);

    /** Kills the process and its children. Events that are already queued may still arrive. */
    void kill();
  }

  /** Returns the file for the processes' standard error in a run's log directory. */
  static Path logIn(Path logDirectory) {
    return logDirectory.toAbsolutePath().resolve("client-program.log");
  }

  /** Starts a process in the working directory {@code directory}. Does not block. */
  Handle start(Launch launch, Path directory, Listener listener);

  /** Returns the file to which all processes append their standard error. */
  Path log();

  /** Returns the client's certificate files; empty if the run does not use TLS. */
  Optional<TlsFiles> tls();

  /** Kills the remaining processes, and waits until they have exited. Idempotent. */
  @Override
  void close() throws IOException;
}
