package dev.faultline.harness.system.file;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.NodeLauncher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Starts a program as one of several roles. It sees only the role's nodes as its peers, and gets
 * the arguments and environment that the role adds.
 *
 * @param hasClients whether this is the client role, to which {@code --arguments}, {@code
 *     --program}, {@code --image} and {@code --deviation} apply
 * @param isOption tests whether an argument sets an option of any role, and so is not passed on
 */
record RoleLauncher(RoleDefinition role, boolean hasClients, Predicate<String> isOption)
    implements NodeLauncher {

  private NodeLauncher programLauncher() {
    return role.system().clientRole().launcher();
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    NodeAddresses addresses = node.among(role.nodes());
    Launch added = additions(addresses, options);
    try {
      return programLauncher()
          .process(addresses, optionsForRole(options, added.words()))
          .with(added.environment());
    } catch (EnvironmentException e) {
      throw new EnvironmentException(
          "%s: role '%s': %s".formatted(role.entry().location(), role.name(), e.what()),
          hasClients ? e.remedy() : "Install the role's program, or correct its 'program'.",
          e);
    }
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    NodeAddresses addresses = node.among(role.nodes());
    Launch added = additions(addresses, options);
    return programLauncher()
        .container(addresses, optionsForRole(options, added.words()))
        .with(added.environment());
  }

  /** Returns the arguments and environment that the role and the user add to the program's own. */
  private Launch additions(NodeAddresses node, SystemOptions options) {
    SystemOptions applicable = optionsForRole(options);
    return role.additions()
        .map(added -> added.launcher().container(node, applicable))
        .orElseGet(() -> Launch.of(applicable.arguments()));
  }

  @Override
  public Map<String, String> files(NodeAddresses node, SystemOptions options) {
    return programLauncher().files(node.among(role.nodes()), optionsForRole(options));
  }

  @Override
  public List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
    return programLauncher().simulatedInit(node.among(role.nodes()), optionsForRole(options));
  }

  @Override
  public Optional<ContainerImage> image(String node, SystemOptions options) {
    return programLauncher().image(node, optionsForRole(options));
  }

  @Override
  public boolean hasProgram() {
    return programLauncher().hasProgram();
  }

  @Override
  public boolean simulatesImage(SystemOptions options) {
    return programLauncher()
        .simulatesImage(
            hasClients ? options : replace(options, Optional.empty(), options.arguments()));
  }

  @Override
  public Optional<String> refusal(SystemOptions options) {
    return programLauncher().refusal(optionsForRole(options));
  }

  @Override
  public Optional<ProgramKind> simulatedAs() {
    return programLauncher().simulatedAs();
  }

  @Override
  public boolean isEnvironmentFailure(int exitCode) {
    return programLauncher().isEnvironmentFailure(exitCode);
  }

  /** Returns the part of the user's {@code options} that applies to the role. */
  private SystemOptions optionsForRole(SystemOptions options) {
    return optionsForRole(
        options,
        options.arguments().stream().filter(each -> hasClients && !isOption.test(each)).toList());
  }

  private SystemOptions optionsForRole(SystemOptions options, List<String> replacementArguments) {
    return replace(
        options,
        options.image().filter(_ -> hasClients).or(role.entry()::image),
        replacementArguments);
  }

  private SystemOptions replace(
      SystemOptions options, Optional<String> image, List<String> replacementArguments) {
    return new SystemOptions(
        options.deviation().filter(_ -> hasClients),
        options.heartbeat(),
        options.electionTimeout(),
        options.program().filter(_ -> hasClients),
        image,
        replacementArguments,
        options.simulatedAs(),
        options.elsewhere());
  }
}
