package dev.faultline.raft.server;

final class StartException extends Exception {

  final int exitCode;

  StartException(String message, int exitCode, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  static final class ServerExitCode {

    static final int OK = 0;

    /** The environment prevents the server from starting, for example because a port is in use. */
    static final int CANNOT_START = 4;

    /**
     * The log is corrupt in a way that a crash cannot explain. A harness must not excuse this as an
     * environment failure: either the server or its disk has violated a durability guarantee.
     */
    static final int CORRUPT_LOG = 5;

    static final int USAGE = 254;

    static final int INTERNAL = 255;

    private ServerExitCode() {}
  }

  static final class ConfigException extends Exception {

    ConfigException(String message) {
      super(message);
    }
  }
}
