package dev.faultline.harness.system.file;

import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.machine.LocalCommand;
import dev.faultline.harness.system.model.MembershipChanges;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Changes a cluster's membership with the external commands in a {@linkplain SystemFile system
 * file}. Exit code 0 means success.
 *
 * @param templates the commands
 * @param endpoints each node's client address
 * @param nodes the addresses with which each node is configured
 * @param added the nodes that have been added but are not voters yet
 */
record MemberCommands(
    Templates templates,
    Map<String, InetSocketAddress> endpoints,
    Map<String, NodeAddresses> nodes,
    Set<String> added)
    implements Membership {

  /** The variable for the client address of the member that receives the command. */
  static final String THROUGH_VARIABLE = "through";

  /**
   * The command templates, each an executable with its arguments. An empty command is skipped.
   *
   * @param list prints the members
   * @param memberMarker the text that {@code list} prints for a node that is a member
   * @param remove removes a node
   * @param add adds a node, before it is started
   * @param promote promotes a running node to a voter
   * @param joinArguments additional arguments for a node that joins
   */
  record Templates(
      List<Template> list,
      Template memberMarker,
      List<Template> remove,
      List<Template> add,
      List<Template> promote,
      List<Template> joinArguments)
      implements MembershipChanges {

    @Override
    public Membership connect(
        Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
      return new MemberCommands(this, endpoints, nodes);
    }

    @Override
    public void validate(String dataDirectory, boolean inContainers) {
      FaultCommandValidator.validateMembers(this, dataDirectory, inContainers);
    }
  }

  MemberCommands(
      Templates templates,
      Map<String, InetSocketAddress> endpoints,
      Map<String, NodeAddresses> nodes) {
    this(templates, endpoints, nodes, ConcurrentHashMap.newKeySet());
  }

  @Override
  public CompletionStage<Map<String, Boolean>> members(String viaNode) {
    return BlockingProbe.ask(() -> list(viaNode));
  }

  /** Runs the {@code list} command, and maps each member to whether it is a voter. */
  private Map<String, Boolean> list(String viaNode) throws IOException {
    String output = run(templates.list(), viaNode, viaNode);
    Map<String, Boolean> members = new LinkedHashMap<>();
    nodes.forEach((node, addresses) -> {
      boolean isVoter =
          output.contains(templates.memberMarker().expand(addresses, SystemOptions.STANDARD));
      if (isVoter || added.contains(node)) {
        members.put(node, isVoter);
      }
    });
    return members;
  }

  @Override
  public CompletionStage<Void> remove(String viaNode, String node) {
    return BlockingProbe.ask(() -> {
      run(templates.remove(), viaNode, node);
      return null;
    });
  }

  @Override
  public CompletionStage<Void> add(String viaNode, String node) {
    return BlockingProbe.ask(() -> {
      run(templates.add(), viaNode, node);
      added.add(node);
      return null;
    });
  }

  @Override
  public CompletionStage<Void> promote(String viaNode, String node) {
    return BlockingProbe.ask(() -> {
      run(templates.promote(), viaNode, node);
      if (!list(viaNode).getOrDefault(node, false)) {
        throw new IOException(node + " is missing from the member list of " + viaNode);
      }
      added.remove(node);
      return null;
    });
  }

  /**
   * Runs a command that concerns {@code node} against the member {@code viaNode}, and returns its
   * output.
   */
  private String run(List<Template> command, String viaNode, String node) throws IOException {
    if (command.isEmpty()) {
      return "";
    }
    NodeAddresses subject = Objects.requireNonNull(nodes.get(node), node);
    String viaAddress = NodeAddresses.text(Objects.requireNonNull(endpoints.get(viaNode), viaNode));
    return new LocalCommand(arguments(command, viaAddress, subject), Path.of(".")).run();
  }

  /**
   * Fills in {@code command} for the node {@code subject}, sent to the address {@code viaAddress}.
   */
  static List<String> arguments(List<Template> command, String viaAddress, NodeAddresses subject) {
    List<ShellWord> filled = new ArrayList<>();
    for (Template word : command) {
      filled.add(
          word.with(Map.of(THROUGH_VARIABLE, viaAddress))
              .toShellWord(subject, SystemOptions.STANDARD));
    }
    return ShellCommands.arguments(filled);
  }

  @Override
  public void close() {}
}
