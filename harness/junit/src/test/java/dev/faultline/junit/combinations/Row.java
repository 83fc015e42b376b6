package dev.faultline.junit.combinations;

import dev.faultline.harness.cluster.ClusterKind;

/**
 * The ways to supply a system. To add one, add a constant here and its files to the resource
 * directory {@code combinations}.
 *
 * <p>In options, {@code ~} stands for the directory that {@code build.sh} fills, and {@code %s} for
 * "correct" or "broken".
 */
enum Row {
  BUNDLED(
      "Bundled server",
      "system=raft nodes=1 workload=watch duration=3s heartbeat=20ms election=200ms",
      "",
      "") {
    @Override
    String build(ClusterKind cluster, Setup setup) {
      return setup == Setup.BROKEN ? "deviation=repeat-event-on-resume" : "deviation=";
    }

    @Override
    boolean needsRestart() {
      return false;
    }
  },
  ETCD(
      "etcd",
      "system=etcd nodes=1 workload=set duration=3s heartbeat=20ms election=200ms",
      "program=~/%s/etcd",
      "etcd"),
  HTTP_ONE("HTTP, one node", "system=~/http.yaml nodes=1", "program=~/%s/store", "store"),
  HTTP_SEVERAL("HTTP, several nodes", "system=~/http.yaml nodes=2", "program=~/%s/store", "store"),
  LOGIN("Application with a login", "system=~/login.yaml nodes=1", "program=~/%s/shop", "shop"),
  ROLES("Roles", "system=~/roles.yaml", "program=~/%s/store", "store"),
  JAVA(
      "Java server, in a Spring Boot jar",
      "system=~/correct/java.yaml nodes=1 duration=3s",
      "system=~/%s/java.yaml",
      "java"),
  COMPOSE("Compose file", "system=~/compose.yaml", "", "store"),
  COMMANDS(
      "Test commands",
      "system=~/http.yaml nodes=1 commands=~/commands",
      "program=~/%s/store",
      "store"),
  CLIENT_PROGRAM("Client program", "system=~/client.yaml nodes=1", "program=~/%s/store", "store");

  final String title;
  final String options;
  private final String localBuild;
  private final String image;

  /**
   * Defines a row.
   *
   * @param localBuild the option that selects a build outside containers
   * @param image the name that {@code build.sh} gives to the images
   */
  Row(String title, String options, String localBuild, String image) {
    this.title = title;
    this.options = options;
    this.localBuild = localBuild;
    this.image = image;
  }

  /** Returns whether the bug shows only after a restart. */
  boolean needsRestart() {
    return true;
  }

  boolean usesImage(ClusterKind cluster) {
    return cluster == ClusterKind.DOCKER || (this == COMPOSE && cluster == ClusterKind.SIMULATED);
  }

  /** Returns the option that selects the build. */
  String build(ClusterKind cluster, Setup setup) {
    return usesImage(cluster)
        ? "image=faultline-test/" + image + ":" + setup.build()
        : localBuild.formatted(setup.build());
  }
}
