package dev.faultline.harness.system.file;

import dev.faultline.harness.Loopback;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.TlsFiles;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks a system file's custom faults and membership commands before any node exists. */
public final class FaultCommandValidator {

  private FaultCommandValidator() {}

  /**
   * Checks that the values which are known before the run can be passed to the commands of {@code
   * fault}: options, {@code {here}} and {@code {data}}. Does nothing for a fault written in Java.
   *
   * @param data a path with the same special characters as the nodes' data directories will have
   * @throws UserError if a value cannot be passed to a shell safely
   */
  public static void validate(FaultProvider fault, String data) {
    FaultProvider inner =
        fault instanceof MaintenanceReader.CommandMaintenance(FileDefinedFault wrapped)
            ? wrapped
            : fault;
    if (!(inner instanceof FileDefinedFault described)) {
      return;
    }
    try {
      described.validate(new FaultedNode(placeholderNode(data), Map.of(), true, Optional.empty()));
    } catch (UserError e) {
      throw new UserError("faults", "cannot use '%s': %s".formatted(fault.name(), e.getMessage()));
    }
  }

  /**
   * Like {@link #validate}, for the {@code members} commands of a system file.
   *
   * @param inContainers whether {@code {data}} is a path inside a container. The commands run on
   *     this machine, where the same path may hold real data, so they must not use it.
   */
  static void validateMembers(
      MemberCommands.Templates commands, String dataDirectory, boolean inContainers) {
    for (List<Template> command :
        List.of(commands.list(), commands.remove(), commands.add(), commands.promote())) {
      if (inContainers && command.stream().anyMatch(word -> word.uses("data"))) {
        throw new UserError(
            "faults",
            "a 'members' command uses {data}, which is a path inside the container, but the command runs on this machine; remove {data}, or use --cluster process");
      }
      var _ = MemberCommands.arguments(command, "127.0.0.1:1", placeholderNode(dataDirectory));
    }
  }

  private static NodeAddresses placeholderNode(String dataDirectory) {
    InetSocketAddress any = Loopback.at(1);
    return new NodeAddresses(
            "n1", any, any, any, any, Map.of("n1", any), Optional.empty(), dataDirectory)
        .withTls(TlsFiles.in(dataDirectory));
  }
}
