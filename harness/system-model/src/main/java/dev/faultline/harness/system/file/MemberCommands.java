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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
    MembershipChanges.CommandExecutor executor,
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
   * @param directory the system file's directory, in which simulated commands run
   */
  record Templates(
      List<Template> list,
      Template memberMarker,
      List<Template> remove,
      List<Template> add,
      List<Template> promote,
      List<Template> joinArguments,
      Path directory)
      implements MembershipChanges {

    @Override
    public Membership connect(
        Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
      return withExecutor(
              (arguments, _) -> BlockingProbe.ask(new LocalCommand(arguments, Path.of("."))::run))
          .connect(endpoints, nodes);
    }

    @Override
    public boolean runsCommands() {
      return true;
    }

    @Override
    public MembershipChanges withExecutor(CommandExecutor executor) {
      return (endpoints, nodes) ->
          new MemberCommands(this, endpoints, nodes, executor, ConcurrentHashMap.newKeySet());
    }

    @Override
    public void validate(String dataDirectory, boolean inContainers) {
      FaultCommandValidator.validateMembers(this, dataDirectory, inContainers);
    }
  }

  @Override
  public CompletionStage<Map<String, Boolean>> members(String viaNode) {
    return run(templates.list(), viaNode, viaNode).thenApply(this::parseMembers);
  }

  /** Maps each member in the output of {@code list} to whether it is a voter. */
  private Map<String, Boolean> parseMembers(String output) {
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
    return run(templates.remove(), viaNode, node).thenRun(() -> {});
  }

  @Override
  public CompletionStage<Void> add(String viaNode, String node) {
    return run(templates.add(), viaNode, node).thenRun(() -> added.add(node));
  }

  @Override
  public CompletionStage<Void> promote(String viaNode, String node) {
    return run(templates.promote(), viaNode, node)
        .thenCompose(_ -> members(viaNode))
        .thenAccept(members -> {
          if (!members.getOrDefault(node, false)) {
            throw new CompletionException(
                new IOException(node + " is missing from the member list of " + viaNode));
          }
          added.remove(node);
        });
  }

  /**
   * Runs a command that concerns {@code node} against the member {@code viaNode}, and returns its
   * output.
   */
  private CompletionStage<String> run(List<Template> command, String viaNode, String node) {
    if (command.isEmpty()) {
      return CompletableFuture.completedFuture("");
    }
    NodeAddresses subject = Objects.requireNonNull(nodes.get(node), node);
    String viaAddress = NodeAddresses.text(Objects.requireNonNull(endpoints.get(viaNode), viaNode));
    return executor.run(arguments(command, viaAddress, subject), templates.directory());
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
