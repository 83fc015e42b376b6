package dev.faultline.harness.run.setup;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.image.ArchiveReference;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.ProgramCounterpart;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.system.model.Upgradable;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.UpgradePlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Resolves and validates {@code --upgrade-to}, and adds the upgrade to a run's fault plan. */
final class UpgradeSetup {
  private static final String UPGRADE_TO_OPTION = UpgradeSettings.UPGRADE_TO.word();

  /** Matches a version number, which may follow the system's name as in {@code --system}. */
  private static final Pattern VERSION = Pattern.compile("(?:([^:/]+):)?(\\d[\\w.+-]*)");

  private static final Pattern IMAGE = Pattern.compile("[A-Za-z0-9][\\w./:@-]*");

  private final FaultSetup faultSetup;
  private final Scenario scenario;
  private final SystemDescription system;
  private final SystemOptions options;
  private final List<String> upgradableNodes;

  UpgradeSetup(FaultSetup faultSetup) {
    this.faultSetup = faultSetup;
    this.scenario = faultSetup.scenario();
    this.system = faultSetup.system();
    this.options = scenario.cluster().options();
    this.upgradableNodes =
        scenario.cluster().nodeNames().stream()
            .filter(node -> system.roleOf(node).has(Upgradable.class))
            .toList();
  }

  /**
   * Returns the upgrade that the scenario asks for, if any. Never contacts Docker.
   *
   * @param versions loads another version of a system whose file declares one
   * @throws UserError if the upgrade is impossible, or is needed and has no target
   */
  Optional<Upgrade> resolve(Function<String, SystemDescription> versions) {
    if (scenario.upgrade().target().isEmpty()) {
      if (faultSetup.requestsUpgrade()) {
        throw new UserError(
            faultSetup.userPlan().isPresent() ? "plan" : "faults",
            "the fault upgrade requires --upgrade-to with the new program or image");
      }
      return Optional.empty();
    }
    requirePlatformSupportsUpgrades();
    String target = scenario.upgrade().target().get();
    Optional<String> declared = system.info().version();
    Matcher version = VERSION.matcher(target);
    Upgrade upgrade;
    if (declared.isPresent()
        && version.matches()
        && (version.group(1) == null || (version.group(1).equals(system.name()) && !usesImages()))
        && !Files.exists(Path.of(target))) {
      String number = version.group(2);
      upgrade =
          new Upgrade(versions.apply(number), options, declared.get(), number, upgradableNodes);
      requireDifferentLaunch(upgrade);
    } else if (usesImages()) {
      upgrade = upgradeToImage(target);
    } else {
      boolean namesImage =
          ArchiveReference.parse(target).isPresent()
              || (target.contains(":") && !Files.exists(Path.of(target)));
      if (namesImage && faultSetup.simulator().isPresent() && system.image(options).isPresent()) {
        throw new UserError(
            UPGRADE_TO_OPTION,
            "nodes can be upgraded to an image only from another image; name the old version with --image, and not with --program");
      }
      String from = options.program().or(() -> declared).orElse(system.name());
      upgrade =
          new Upgrade(
              system,
              optionsWith(Optional.of(target), options.image()),
              from,
              target,
              upgradableNodes);
    }
    if (!usesImages()) {
      requireRunnableNewProgram(upgrade);
    }
    return Optional.of(upgrade);
  }

  /** Returns whether the nodes that can be upgraded run in containers, real or simulated. */
  private boolean usesImages() {
    return faultSetup.platform() == Platform.DOCKER
        || (faultSetup.simulator().isPresent()
            && upgradableNodes.stream()
                .anyMatch(node -> system.simulatedImageOf(node, options).isPresent()));
  }

  private void requirePlatformSupportsUpgrades() {
    Platform platform = faultSetup.platform();
    if (platform == Platform.IN_PROCESS_SIMULATOR) {
      throw new UserError(
          UPGRADE_TO_OPTION,
          "the simulated nodes of %s have no program to replace; use --cluster process%s"
              .formatted(system.name(), ProgramCounterpart.suggestionFor(system)));
    }
    if (platform == Platform.SSH || platform == Platform.EXISTING) {
      throw new UserError(
          UPGRADE_TO_OPTION, "upgrades require --cluster process, docker or simulated");
    }
  }

  /** Rejects a version number that would be reported, although the nodes start as before. */
  private void requireDifferentLaunch(Upgrade upgrade) {
    try {
      boolean isSame =
          usesImages()
              ? upgrade.system().image(options).equals(system.image(options))
              : launchOfFirstUpgradableNode(upgrade.system(), options)
                  .equals(launchOfFirstUpgradableNode(system, options));
      if (isSame && !upgrade.to().equals(upgrade.from())) {
        throw new UserError(
            UPGRADE_TO_OPTION,
            "%s starts its nodes in the same way for every version; give the new program or image instead"
                .formatted(system.name()));
      }
    } catch (EnvironmentException _) {
      // The check of the program reports this.
    }
  }

  private Launch launchOfFirstUpgradableNode(
      SystemDescription versionedSystem, SystemOptions versionOptions) throws EnvironmentException {
    return versionedSystem.process(
        NodeProvisioning.placeholderAddresses(
            versionedSystem, scenario.cluster().nodeNames(), upgradableNodes.getFirst()),
        versionOptions);
  }

  private Upgrade upgradeToImage(String image) {
    boolean isArchive =
        faultSetup.simulator().isPresent() && ArchiveReference.parse(image).isPresent();
    if (!isArchive && !IMAGE.matcher(image).matches()) {
      throw new UserError(
          UPGRADE_TO_OPTION,
          "'" + image + "' is not an image name, which nodes in containers require");
    }
    SystemOptions next = optionsWith(options.program(), Optional.of(image));

    List<String> affected =
        upgradableNodes.stream()
            .filter(node ->
                system.roleOf(node).ability(Upgradable.class).orElseThrow().acceptsImage(image))
            .toList();
    if (affected.isEmpty()) {
      throw new UserError(
          UPGRADE_TO_OPTION,
          "no node uses another tag of '%s'; the nodes' images are %s"
              .formatted(
                  image,
                  upgradableNodes.stream()
                      .map(this::currentImageOf)
                      .distinct()
                      .collect(Collectors.joining(", "))));
    }
    return new Upgrade(system, next, currentImageOf(affected.getFirst()), image, affected);
  }

  private String currentImageOf(String node) {
    return system.imageOf(node, options).orElseThrow().reference();
  }

  private SystemOptions optionsWith(Optional<String> program, Optional<String> image) {
    return new SystemOptions(
        options.deviation(),
        options.heartbeat(),
        options.electionTimeout(),
        program,
        image,
        options.arguments(),
        options.simulatedAs(),
        options.elsewhere());
  }

  private void requireRunnableNewProgram(Upgrade upgrade) {
    try {
      String program =
          launchOfFirstUpgradableNode(upgrade.system(), upgrade.options()).words().getFirst();
      if (Files.isDirectory(Path.of(program))) {
        throw new UserError(
            UPGRADE_TO_OPTION, program + " is a directory; give the path of the executable");
      }
    } catch (EnvironmentException e) {
      throw new UserError(
          UPGRADE_TO_OPTION,
          e.what() + ". " + e.remedy().replace("--program", "--" + UPGRADE_TO_OPTION));
    }
    if (faultSetup.simulator().isPresent()
        && SimulatorChoice.of(
                    upgrade.system(), upgrade.options(), ScenarioImages.of(scenario), false)
                .platform()
            != faultSetup.platform()) {
      throw new UserError(
          UPGRADE_TO_OPTION,
          "only one of the two versions can run in the Java simulator; use --simulated-as linux");
    }
  }

  /** Returns {@code plan} with the steps of {@code upgrade}, unless the user gave the plan. */
  FaultPlan plan(FaultPlan plan, Upgrade upgrade, SupportedFaults supported) {
    if (faultSetup.userPlan().isPresent()) {
      Set<String> named = plan.nodesOf(StandardFault.UPGRADE);
      if (!upgrade.nodes().containsAll(named)) {
        throw new UserError(
            "plan", "--upgrade-to applies only to " + String.join(", ", upgrade.nodes()));
      }
      return plan;
    }
    try {
      FaultPlan combined =
          UpgradePlan.addTo(
              plan,
              upgrade.nodes(),
              scenario.upgrade().rollback(),
              scenario.load().duration(),
              scenario.seed().fork("upgrade").random());
      combined.check(scenario.cluster().nodeNames(), supported);
      return combined;
    } catch (PlanException e) {
      throw new UserError(UPGRADE_TO_OPTION, e.messageWithRemedy());
    }
  }
}
