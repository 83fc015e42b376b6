package dev.faultline.harness.system.model;

import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The ability of a role to replace nodes while the others keep serving. */
public interface MembershipChanges extends Ability {

  /**
   * Returns a client that changes the membership of a running cluster.
   *
   * @param endpoints the client address of each node
   * @param nodes the addresses with which each node is configured
   */
  Membership connect(Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes);

  /** Runs a command, and completes with its output. Fails unless it exits with 0. */
  interface CommandExecutor {
    CompletionStage<String> run(List<String> arguments, Path systemFileDirectory);
  }

  /** Returns whether changes are made by commands, and not by a driver. */
  default boolean runsCommands() {
    return false;
  }

  /** Returns these changes with their commands, if they have any, run by {@code executor}. */
  default MembershipChanges withExecutor(CommandExecutor executor) {
    return this;
  }

  /**
   * Checks, before any node exists, that changes can be made safely.
   *
   * @param dataDirectory a path with the same special characters as the nodes' data directories
   * @param inContainers whether that path is inside a container
   * @throws dev.faultline.harness.UserError if they cannot
   */
  default void validate(String dataDirectory, boolean inContainers) {}

  /** Changes the membership through the system's client API. */
  record ThroughDriver(SystemDriver driver) implements MembershipChanges {
    @Override
    public Membership connect(
        Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
      return driver.membership(endpoints, nodes);
    }
  }
}
