package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.ReferencePage.code;
import static dev.faultline.harness.cli.ReferencePage.markdown;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.CapabilityTable.Requirement;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.machine.FakeTime;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant;
import dev.faultline.results.text.ScreenText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates docs/reference/faults.md. Each cell of its tables is the result of validating a run
 * with that fault, so the page cannot disagree with the program. No run is started.
 */
final class FaultsPage {

  private static final int NODES = 5;

  /** A column of a table: a cluster, given by options such as {@code cluster=docker}. */
  private record Column(String title, String options) {}

  private static final Column PROCESS = new Column("process", "cluster=process");
  private static final Column EXISTING =
      new Column("existing", "cluster=existing endpoints=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3");
  private static final String SSH =
      "cluster=ssh hosts=127.0.0.1,127.0.0.2,127.0.0.3,127.0.0.4,127.0.0.5";

  private static final List<Column> REAL =
      List.of(
          PROCESS,
          new Column("docker, packets", "cluster=docker links=packets"),
          new Column("docker, proxies", "cluster=docker links=proxies"),
          new Column("ssh", SSH),
          EXISTING);

  private static final List<Column> SIMULATED =
      List.of(
          new Column("in-process (`raft`)", "system=raft"),
          new Column("Java (`raft-server`)", "system=raft-server"),
          new Column("Linux (`etcd`)", "system=etcd"));

  private static final List<Column> CLOCKS =
      List.of(
          PROCESS,
          new Column("docker", "cluster=docker image=example"),
          new Column("ssh with `--set-clocks`", SSH + " set-clocks=true"),
          new Column("simulated", "cluster=simulated"));

  private FaultsPage() {}

  static ReferencePage generate(Path directory) throws IOException {
    ReferencePage page = new ReferencePage("Faults");
    page.text(
        """
        `--faults` selects the faults that a run injects. Name a fault, such as `kill`, to get a random *fault variant* each time, or
        name one, such as `kill:leader`. `--every` sets the interval between faults, and `--fault-duration` how long
        each lasts. A fault can also [target a role, a node or a link](roles.md#fault-targets), as in `kill:db` or `slow:n1-n2`.
        """);
    page.preformatted(
        "sh",
        List.of("faultline run --faults partition,kill:leader --every 5s --fault-duration 2s"));
    page.text(
        """
        [Upgrades](../how-to/upgrades.md), [failpoints](../how-to/failpoints.md) and
        [membership, disk, clock, call and corruption faults](fault-behavior.md) are described separately.
        You can also define [custom faults](../how-to/custom-faults.md). In simulation,
        [simulator faults](simulator-faults.md) occur in addition to these.
        """);
    variants(page);
    page.heading(2, "Faults by cluster kind");
    page.text(
        """
        Faultline refuses a fault that the cluster does not support before it starts anything, and lists the supported ones.
        The tables are computed by that same check, for five nodes. In Docker, a run uses either a packet filter or
        TCP proxies (`--links`), and picks the one that supports all of its faults.
        """);
    page.heading(3, "Real clusters");
    page.text("This table is for etcd. For `clock`, see [Clock faults](#clock-faults).");
    support(
        page,
        REAL,
        "system=etcd",
        Stream.of(StandardFault.values()).filter(fault -> fault != StandardFault.CLOCK).toList());
    page.heading(3, "Simulated clusters");
    page.text("Each column is one simulator, with the system for which it was computed.");
    support(page, SIMULATED, "cluster=simulated", List.of(StandardFault.values()));
    page.heading(3, "Clock faults");
    page.text(
        """
        The variants of `clock` depend on how the system reads the time, which the `clock` key of its
        [system file](system-files.md#clocks) declares. etcd uses `kernel`, and the bundled server uses `served`.
        """);
    clocks(page, directory);
    page.heading(2, "Requirements");
    requirements(page);
    page.text(
        """
        `disk` also requires a container engine on the same machine in Docker, and FUSE and Java on each SSH host.
        `clock:rate` is refused for workloads that rely on leases, because a correct system would fail them.
        """);
    return page;
  }

  /** Describes each fault, and its variants unless an earlier fault has the same. */
  private static void variants(ReferencePage page) {
    Map<Map<String, String>, StandardFault> describedUnder = new LinkedHashMap<>();
    for (StandardFault fault : StandardFault.values()) {
      Map<String, String> variants = new LinkedHashMap<>();
      for (Variant variant : fault.variants()) {
        variants.put(code(variant.label()), markdown(fault.description(variant)));
      }
      page.heading(2, fault.label());
      StandardFault first = describedUnder.putIfAbsent(variants, fault);
      if (first == null) {
        page.text(markdown(fault.description()));
        page.definitions(variants);
      } else {
        page.text(
            markdown(fault.description()) + " It has the variants of " + code(first.label()) + ".");
      }
    }
  }

  /** Lists the rows of the capability table that have requirements. */
  private static void requirements(ReferencePage page) {
    page.table(
        List.of("Faults", "Clusters", "Requirement"),
        CapabilityTable.ROWS.stream()
            .filter(row -> !row.requirements().isEmpty())
            .map(row ->
                List.of(
                    faults(row.capabilities()),
                    row.platforms().size() == Platform.values().length
                        ? "all"
                        : row.platforms().stream()
                            .map(FaultsPage::name)
                            .collect(Collectors.joining(", ")),
                    ScreenText.joinWithAnd(
                        row.requirements().stream().map(Requirement::description).toList())))
            .toList());
  }

  /** Names the faults that need any of {@code capabilities}. */
  private static String faults(List<Capability> capabilities) {
    if (capabilities.contains(Capability.LEADER)) {
      return "variants that target the leader";
    }
    return Stream.of(StandardFault.values())
        .flatMap(fault -> fault.variants().stream().map(variant -> new FaultSpec(fault, variant)))
        .filter(spec -> capabilities.stream().anyMatch(needs(spec)::contains))
        .map(spec -> code(spec.kind() == StandardFault.CLOCK ? spec : spec.kind().label()))
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private static String name(Platform platform) {
    return switch (platform) {
      case PROCESS, DOCKER, SSH, EXISTING -> platform.kind().label();
      case IN_PROCESS_SIMULATOR -> "in-process simulator";
      case JAVA_SIMULATOR -> "Java simulator";
      case LINUX_SIMULATOR -> "Linux simulator";
    };
  }

  /** Adds a table in which the variants of a fault that are supported alike share a row. */
  private static void support(
      ReferencePage page, List<Column> columns, String common, List<StandardFault> faults) {
    List<List<String>> rows = new ArrayList<>();
    for (StandardFault fault : faults) {
      Map<List<String>, List<Variant>> alike = new LinkedHashMap<>();
      for (Variant variant : fault.variants()) {
        List<String> cells =
            columns.stream()
                .map(column ->
                    isSupported(common + " " + column.options(), new FaultSpec(fault, variant))
                        ? "yes"
                        : "no")
                .toList();
        alike.computeIfAbsent(cells, _ -> new ArrayList<>()).add(variant);
      }
      alike.forEach((cells, variants) -> {
        String label =
            alike.size() == 1 ? code(fault.label()) : code(fault.label()) + ": " + words(variants);
        rows.add(Stream.concat(Stream.of(label), cells.stream()).toList());
      });
    }
    page.table(header("Fault", columns), rows);
  }

  private static void clocks(ReferencePage page, Path directory) throws IOException {
    List<List<String>> rows = new ArrayList<>();
    for (Timekeeping clock : Timekeeping.values()) {
      boolean isDeclared = clock != Timekeeping.UNKNOWN;
      Path file = directory.resolve(clock.word() + ".yaml");
      Files.writeString(
          file,
          "name: example\nprogram: etcd\nimage: example\napi: etcd-v3\npeers: addresses\n"
              + (isDeclared ? "clock: " + clock.word() + "\n" : ""));
      List<String> row = new ArrayList<>(List.of(isDeclared ? code(clock.word()) : "not declared"));
      for (Column column : CLOCKS) {
        boolean needsFakeTime =
            clock == Timekeeping.LIBC && column.equals(PROCESS) && !FakeTime.isInstalled();
        row.add(
            words(
                StandardFault.CLOCK.variants().stream()
                    .filter(variant ->
                        (needsFakeTime
                                && needs(new FaultSpec(StandardFault.CLOCK, variant))
                                    .contains(Capability.CLOCK_SET))
                            || isSupported(
                                "system=" + file + " " + column.options(),
                                new FaultSpec(StandardFault.CLOCK, variant)))
                    .toList()));
      }
      rows.add(row);
    }
    page.table(header("`clock`", CLOCKS), rows);
  }

  private static List<String> header(String first, List<Column> columns) {
    return Stream.concat(Stream.of(first), columns.stream().map(Column::title)).toList();
  }

  private static String words(List<Variant> variants) {
    return variants.isEmpty()
        ? "none"
        : variants.stream().map(variant -> code(variant.label())).collect(Collectors.joining(", "));
  }

  private static Set<Capability> needs(FaultSpec fault) {
    return fault.kind().requiredCapabilities(fault.variant().orElseThrow(), NODES);
  }

  /**
   * Returns whether a run accepts {@code fault}, on a machine that meets the page's requirements.
   */
  private static boolean isSupported(String options, FaultSpec fault) {
    boolean hasOwnOption =
        fault.kind() == StandardFault.UPGRADE || fault.kind() == StandardFault.FAILPOINT;
    GivenOptions given =
        GivenOptions.NONE.with(FaultSettings.FAULTS, hasOwnOption ? "none" : fault.toString());
    for (String option : options.split(" (?=[a-z-]+=)", -1)) {
      String[] parts = option.split("=", 2);
      given = given.with(Scenario.keyNamed(parts[0]), parts[1]);
    }
    Scenario scenario = Scenario.resolve(given);
    try {
      try (RunSetup setup = RunSetup.of(scenario)) {
        return !hasOwnOption
            || setup.request().supportedFaults(setup.request().links()).includes(fault);
      }
    } catch (UserError e) {
      if (!e.location().equals(FaultSettings.FAULTS.word())) {
        throw e;
      }
      ClusterKind kind = scenario.cluster().kind();
      return needs(fault).contains(Capability.DISK)
          && (kind == ClusterKind.PROCESS || kind == ClusterKind.DOCKER)
          && DiskFaultSupport.missingPrerequisite(kind).isPresent();
    }
  }
}
