package dev.faultline.harness.cluster;

/** The environment in which nodes run: a kind of real cluster, or a simulator. */
public enum Platform {
  PROCESS(ClusterKind.PROCESS),
  DOCKER(ClusterKind.DOCKER),
  SSH(ClusterKind.SSH),
  EXISTING(ClusterKind.EXISTING),
  /** Nodes that are written for simulation, and run on Faultline's event loop. */
  IN_PROCESS_SIMULATOR(ClusterKind.SIMULATED),
  /** Unmodified Java servers, whose classes are rewritten and run in a patched JVM. */
  JAVA_SIMULATOR(ClusterKind.SIMULATED),
  /** Unmodified Linux programs, whose system calls are intercepted. */
  LINUX_SIMULATOR(ClusterKind.SIMULATED);

  private final ClusterKind kind;

  Platform(ClusterKind kind) {
    this.kind = kind;
  }

  /**
   * Returns the platform of a real cluster.
   *
   * @throws IllegalArgumentException for {@link ClusterKind#SIMULATED}, whose platform depends on
   *     the system
   */
  public static Platform ofReal(ClusterKind kind) {
    return switch (kind) {
      case PROCESS -> PROCESS;
      case DOCKER -> DOCKER;
      case SSH -> SSH;
      case EXISTING -> EXISTING;
      case SIMULATED -> throw new IllegalArgumentException("a simulated cluster is not real");
    };
  }

  /** Returns the value of {@code --cluster} that selects this platform. */
  public ClusterKind kind() {
    return kind;
  }
}
