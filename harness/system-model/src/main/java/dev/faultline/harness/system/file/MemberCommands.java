package dev.faultline.harness.system.file;

import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.machine.LocalCommand;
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
 * @param words the commands
 * @param endpoints each node's client address
 * @param nodes the addresses with which each node is configured
 * @param added the nodes that have been added but are not voters yet
 */
record MemberCommands(
    Words words,
    Map<String, InetSocketAddress> endpoints,
    Map<String, NodeAddresses> nodes,
    Set<String> added)
    implements Membership {

  /** The variable for the client address of the member that receives the command. */
  static final String THROUGH = "through";

  /**
   * The command templates, each an executable with its arguments. An empty command is skipped.
   *
   * @param list prints the members
   * @param listed the text that {@code list} prints for a node that is a member
   * @param remove removes a node
   * @param add adds a node, before it is started
   * @param promote promotes a running node to a voter
   * @param joining additional arguments for a node that joins
   */
  record Words(
      List<Template> list,
      Template listed,
      List<Template> remove,
      List<Template> add,
      List<Template> promote,
      List<Template> joining) {}

  MemberCommands(
      Words words, Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    this(words, endpoints, nodes, ConcurrentHashMap.newKeySet());
  }

  @Override
  public CompletionStage<Map<String, Boolean>> members(String through) {
    return BlockingProbe.ask(() -> list(through));
  }

  private Map<String, Boolean> list(String through) throws IOException {
    String printed = run(words.list(), through, through);
    Map<String, Boolean> members = new LinkedHashMap<>();
    nodes.forEach((node, addresses) -> {
      boolean votes = printed.contains(words.listed().fillIn(addresses, SystemOptions.STANDARD));
      if (votes || added.contains(node)) {
        members.put(node, votes);
      }
    });
    return members;
  }

  @Override
  public CompletionStage<Void> remove(String through, String node) {
    return BlockingProbe.ask(() -> {
      run(words.remove(), through, node);
      return null;
    });
  }

  @Override
  public CompletionStage<Void> add(String through, String node) {
    return BlockingProbe.ask(() -> {
      run(words.add(), through, node);
      added.add(node);
      return null;
    });
  }

  @Override
  public CompletionStage<Void> promote(String through, String node) {
    return BlockingProbe.ask(() -> {
      run(words.promote(), through, node);
      if (!list(through).getOrDefault(node, false)) {
        throw new IOException(node + " is missing from the member list of " + through);
      }
      added.remove(node);
      return null;
    });
  }

  /**
   * Runs a command that concerns {@code node} against the member {@code through}, and returns its
   * output.
   */
  private String run(List<Template> command, String through, String node) throws IOException {
    if (command.isEmpty()) {
      return "";
    }
    NodeAddresses about = Objects.requireNonNull(nodes.get(node), node);
    String asked = NodeAddresses.text(Objects.requireNonNull(endpoints.get(through), through));
    return new LocalCommand(arguments(command, asked, about), Path.of(".")).run();
  }

  /** Fills in {@code command} for the node {@code about}, sent to the address {@code asked}. */
  static List<String> arguments(List<Template> command, String asked, NodeAddresses about) {
    List<ShellWord> filled = new ArrayList<>();
    for (Template word : command) {
      filled.add(word.with(Map.of(THROUGH, asked)).word(about, SystemOptions.STANDARD));
    }
    return ShellCommands.arguments(filled);
  }

  @Override
  public void close() {}
}
