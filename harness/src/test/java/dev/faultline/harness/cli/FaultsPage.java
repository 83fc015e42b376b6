package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.ReferencePage.code;
import static dev.faultline.harness.cli.ReferencePage.markdown;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.FailingDisks;
import dev.faultline.harness.run.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.machine.FakeTime;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant;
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
          new Column("core (`raft`)", "system=raft"),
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
        `--faults` selects the faults that a run injects. Name a fault, such as `kill`, to get a random variant each time, or
        name one variant, such as `kill:leader`. `--every` sets the interval between faults, and `--fault-duration` how long
        each lasts.
        """);
    page.preformatted(
        "sh",
        List.of("faultline run --faults partition,kill:leader --every 5s --fault-duration 2s"));
    page.text(
        """
        You can also define [custom faults](../how-to/custom-faults.md). In simulation,
        [simulator faults](simulator-faults.md) occur in addition to these.
        """);
    for (StandardFault fault : StandardFault.values()) {
      page.heading(2, fault.word());
      page.text(markdown(fault.description()));
      page.table(
          List.of("Variant", "Effect"),
          fault.variants().stream()
              .map(variant ->
                  List.of(code(new FaultSpec(fault, variant)), fault.description(variant)))
              .toList());
    }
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
    Map<String, String> requirements = new LinkedHashMap<>();
    requirements.put(
        "Variants that target the leader", "The system must report which node is the leader.");
    requirements.put(
        "`member`",
        "The system must define how to [change its membership](system-files.md#membership-changes).");
    requirements.put(
        "Network faults through proxies",
        "The system must not have `peers: direct`. Such a system needs Docker's packet filter, SSH or simulation.");
    requirements.put("Network faults over SSH", "Root on the hosts.");
    requirements.put("`disk` on processes", "Linux with `/dev/fuse`, and root or `fusermount3`.");
    requirements.put(
        "`disk` in Docker",
        "Linux with `/dev/fuse`, root, and a container engine on the same machine.");
    requirements.put("`disk` over SSH", "The same as for processes, and Java, on each host.");
    requirements.put(
        "`clock:offset` and `clock:jump` on processes",
        "libfaketime (on Debian, `apt install faketime`).");
    requirements.put(
        "`clock:rate`",
        "A workload that does not rely on leases, because a correct system would fail it.");
    page.definitions(requirements);
    return page;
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
        alike.computeIfAbsent(cells, unused -> new ArrayList<>()).add(variant);
      }
      alike.forEach((cells, variants) -> {
        String label =
            alike.size() == 1 ? code(fault.word()) : code(fault.word()) + ": " + words(variants);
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
        : variants.stream().map(variant -> code(variant.word())).collect(Collectors.joining(", "));
  }

  private static Set<Capability> needs(FaultSpec fault) {
    return fault.kind().needs(fault.variant().orElseThrow(), NODES);
  }

  /**
   * Returns whether a run accepts {@code fault}, on a machine that meets the page's requirements.
   */
  private static boolean isSupported(String options, FaultSpec fault) {
    GivenOptions given = GivenOptions.NONE.with(FaultSettings.FAULTS, fault.toString());
    for (String option : options.split(" (?=[a-z-]+=)", -1)) {
      String[] parts = option.split("=", 2);
      given = given.with(Scenario.named(parts[0]), parts[1]);
    }
    Scenario scenario = Scenario.resolve(given);
    try {
      RunSetup.of(scenario).close();
      return true;
    } catch (UserError e) {
      if (!e.where().equals(FaultSettings.FAULTS.word())) {
        throw e;
      }
      ClusterKind kind = scenario.cluster().kind();
      return needs(fault).contains(Capability.DISK)
          && (kind == ClusterKind.PROCESS || kind == ClusterKind.DOCKER)
          && FailingDisks.missing(kind).isPresent();
    }
  }
}
