package dev.faultline.harness.cluster;

import static dev.faultline.harness.cluster.Platform.DOCKER;
import static dev.faultline.harness.cluster.Platform.EXISTING;
import static dev.faultline.harness.cluster.Platform.IN_PROCESS_SIMULATOR;
import static dev.faultline.harness.cluster.Platform.JAVA_SIMULATOR;
import static dev.faultline.harness.cluster.Platform.LINUX_SIMULATOR;
import static dev.faultline.harness.cluster.Platform.PROCESS;
import static dev.faultline.harness.cluster.Platform.SSH;
import static dev.faultline.nemeses.Capability.BANDWIDTH;
import static dev.faultline.nemeses.Capability.CALLS;
import static dev.faultline.nemeses.Capability.CLOCK_RATE;
import static dev.faultline.nemeses.Capability.CLOCK_SET;
import static dev.faultline.nemeses.Capability.CORRUPT;
import static dev.faultline.nemeses.Capability.CUT;
import static dev.faultline.nemeses.Capability.DISCONNECT;
import static dev.faultline.nemeses.Capability.DISK;
import static dev.faultline.nemeses.Capability.DISK_STALL;
import static dev.faultline.nemeses.Capability.FAILPOINTS;
import static dev.faultline.nemeses.Capability.KILL;
import static dev.faultline.nemeses.Capability.LEADER;
import static dev.faultline.nemeses.Capability.LOSSY;
import static dev.faultline.nemeses.Capability.MEMBERS;
import static dev.faultline.nemeses.Capability.ONE_WAY;
import static dev.faultline.nemeses.Capability.PACKET_DROP;
import static dev.faultline.nemeses.Capability.PAUSE;
import static dev.faultline.nemeses.Capability.RESET;
import static dev.faultline.nemeses.Capability.REWRITE_FILES;
import static dev.faultline.nemeses.Capability.SLICE;
import static dev.faultline.nemeses.Capability.SLOW;
import static dev.faultline.nemeses.Capability.UPGRADE;

import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.machine.FakeTime;
import dev.faultline.harness.system.model.EventLoopDriver;
import dev.faultline.harness.system.model.EventLoopMembership;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The table of which faults work on which {@link Platform}. Clusters, option checks and the
 * manual's reference page all use it. An instance looks up one cluster.
 *
 * @param mayChangeHostClocks whether the user has allowed changes to the clocks of SSH hosts
 */
public record CapabilityTable(
    Platform platform, LinkBackend links, SystemDescription system, boolean mayChangeHostClocks) {

  /** A condition that a cluster must meet for a row to apply. */
  public enum Requirement {
    STATUS("a system that reports which node is the leader"),
    MEMBERSHIP(
        "a system that defines how to [change its membership](system-files.md#membership-changes)"),
    SIMULATED_MEMBERSHIP(
        "[`EventLoopMembership`](../extending.md#abilities-of-a-system), if a driver without threads makes the changes"),
    PROXIES("`--links proxies`, which `peers: direct` rules out"),
    PACKET_FILTER("`--links packets`, which requires root over SSH"),
    FUSE("`/dev/fuse` with root (or, for processes, `fusermount3`)"),
    DATA_DIRECTORY("an image with a data directory"),
    WALL_CLOCK("a system that may read the wall clock"),
    LIBC_CLOCK("`clock: libc`"),
    SERVED_CLOCK("`clock: served`"),
    FAKETIME("libfaketime (on Debian, `apt install faketime`)"),
    SET_CLOCKS("`--set-clocks`");

    private final String description;

    Requirement(String description) {
      this.description = description;
    }

    /** Returns a noun phrase for the reference page on faults, in Markdown. */
    public String description() {
      return description;
    }
  }

  /**
   * States that clusters on {@code platforms} have the capabilities if they meet the requirements.
   */
  public record Row(
      List<Capability> capabilities, List<Platform> platforms, List<Requirement> requirements) {}

  private static final List<Platform> SIMULATORS =
      List.of(IN_PROCESS_SIMULATOR, JAVA_SIMULATOR, LINUX_SIMULATOR);

  /** The rows. A cluster has the capabilities of all rows that apply to it. */
  public static final List<Row> ROWS =
      List.of(
          row(List.of(KILL, PAUSE), List.copyOf(EnumSet.complementOf(EnumSet.of(EXISTING)))),
          row(List.of(LEADER), List.of(Platform.values()), Requirement.STATUS),
          row(List.of(CUT, ONE_WAY, LOSSY, SLOW, BANDWIDTH, SLICE, RESET), SIMULATORS),
          row(
              List.of(CUT, ONE_WAY, LOSSY, SLOW, BANDWIDTH, SLICE, RESET),
              List.of(PROCESS, DOCKER),
              Requirement.PROXIES),
          row(List.of(CUT, PACKET_DROP, LOSSY), List.of(DOCKER, SSH), Requirement.PACKET_FILTER),
          row(List.of(SLOW, BANDWIDTH), List.of(SSH), Requirement.PACKET_FILTER),
          row(
              List.of(DISCONNECT),
              List.of(DOCKER, IN_PROCESS_SIMULATOR, JAVA_SIMULATOR, LINUX_SIMULATOR)),
          row(
              List.of(MEMBERS),
              List.of(PROCESS, DOCKER, SSH, IN_PROCESS_SIMULATOR),
              Requirement.MEMBERSHIP),
          row(
              List.of(MEMBERS),
              List.of(JAVA_SIMULATOR, LINUX_SIMULATOR),
              Requirement.MEMBERSHIP,
              Requirement.SIMULATED_MEMBERSHIP),
          // Each SSH host's support for FUSE is checked when the cluster starts.
          row(List.of(DISK), List.of(SSH, IN_PROCESS_SIMULATOR, JAVA_SIMULATOR, LINUX_SIMULATOR)),
          row(List.of(DISK), List.of(PROCESS), Requirement.FUSE),
          row(List.of(DISK), List.of(DOCKER), Requirement.FUSE, Requirement.DATA_DIRECTORY),
          row(
              List.of(DISK_STALL, FAILPOINTS, Capability.HOLD),
              List.of(JAVA_SIMULATOR, LINUX_SIMULATOR)),
          row(
              List.of(UPGRADE, CORRUPT, REWRITE_FILES),
              List.of(PROCESS, DOCKER, JAVA_SIMULATOR, LINUX_SIMULATOR)),
          row(List.of(CORRUPT), List.of(IN_PROCESS_SIMULATOR)),
          row(List.of(CALLS), List.of(JAVA_SIMULATOR, LINUX_SIMULATOR)),
          row(List.of(CALLS), List.of(PROCESS, DOCKER), Requirement.PROXIES),
          row(List.of(CLOCK_RATE), SIMULATORS),
          row(List.of(CLOCK_RATE), List.of(PROCESS, DOCKER, SSH), Requirement.SERVED_CLOCK),
          row(List.of(CLOCK_SET), SIMULATORS, Requirement.WALL_CLOCK),
          row(List.of(CLOCK_SET), List.of(PROCESS), Requirement.LIBC_CLOCK, Requirement.FAKETIME),
          row(List.of(CLOCK_SET), List.of(SSH), Requirement.WALL_CLOCK, Requirement.SET_CLOCKS));

  private static Row row(
      List<Capability> capabilities, List<Platform> platforms, Requirement... requirements) {
    return new Row(capabilities, platforms, List.of(requirements));
  }

  /** Returns the capabilities of a simulated cluster of {@code system}, as a new set. */
  public static Set<Capability> ofSimulator(Platform platform, SystemDescription system) {
    return new CapabilityTable(platform, LinkBackend.SIMULATED, system, false).capabilities();
  }

  /** Returns the capabilities of this cluster, as a new set. */
  public Set<Capability> capabilities() {
    Set<Capability> all = EnumSet.noneOf(Capability.class);
    for (Row row : ROWS) {
      if (row.platforms.contains(platform) && row.requirements.stream().allMatch(this::meets)) {
        all.addAll(row.capabilities);
      }
    }
    return all;
  }

  /**
   * Returns the requirements for {@code capability} that this cluster does not meet. The result is
   * also empty if the platform never has the capability.
   */
  public List<Requirement> unmet(Capability capability) {
    return ROWS.stream()
        .filter(row -> row.platforms.contains(platform) && row.capabilities.contains(capability))
        .flatMap(row -> row.requirements.stream())
        .filter(requirement -> !meets(requirement))
        .toList();
  }

  /** {@link ClusterLayout#rolesOf} confines a clock fault to the roles that support it. */
  private boolean anyRoleHas(Timekeeping clock) {
    return system.roles().values().stream().anyMatch(role -> role.timekeeping() == clock);
  }

  /**
   * A driver that blocks gets simulated threads only if it also serves clients or status queries.
   */
  private boolean canSimulateMembership(RoleDescription role) {
    boolean hasThreads =
        platform == JAVA_SIMULATOR
            || (role.ability(EventLoopDriver.class).map(EventLoopDriver::needsThreads).orElse(true)
                && (role.equals(system.clientRole()) || role.has(StatusReporting.class)));
    return hasThreads
        || role.has(EventLoopMembership.class)
        || role.ability(MembershipChanges.class).stream().allMatch(MembershipChanges::runsCommands);
  }

  private boolean meets(Requirement requirement) {
    return switch (requirement) {
      case STATUS -> system.has(StatusReporting.class);
      case MEMBERSHIP -> system.abilityOfAnyRole(MembershipChanges.class).isPresent();
      case SIMULATED_MEMBERSHIP ->
          system.roles().values().stream().allMatch(this::canSimulateMembership);
      case PROXIES -> links == LinkBackend.PROXIES;
      case PACKET_FILTER -> links == LinkBackend.PACKETS;
      case FUSE -> DiskFaultSupport.missingPrerequisite(platform.kind()).isEmpty();
      case DATA_DIRECTORY ->
          system
              .image(SystemOptions.STANDARD)
              .filter(image -> image.dataDirectory().isEmpty())
              .isEmpty();
      case WALL_CLOCK -> system.timekeeping().mayUseWallClock();
      case LIBC_CLOCK -> anyRoleHas(Timekeeping.LIBC);
      case SERVED_CLOCK -> anyRoleHas(Timekeeping.SERVED);
      case FAKETIME -> FakeTime.isInstalled();
      case SET_CLOCKS -> mayChangeHostClocks;
    };
  }
}
