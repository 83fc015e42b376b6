package dev.faultline.harness.system.file;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Reach;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A custom fault defined in a {@linkplain SystemFile system file}:
 *
 * <pre>
 * faults:
 *   stop:         {on: node, begin: "kill -TERM {pid}", heals: restart}
 *   full-backup:  {on: cluster, begin: POST /admin/backup, end: DELETE /admin/backup}
 * </pre>
 *
 * @param probe succeeds while the fault is in effect; null if there is no probe
 * @param shown the text that the probe's output must then contain; empty to accept any output
 * @param isSeenByEnd whether the effect is verified by the node being down
 * @param mending forcibly cleans up what {@code end} could not; null if there is no such action
 */
record FileFault(
    String name,
    String description,
    Reach reach,
    FaultAct beginning,
    @Nullable FaultAct ending,
    @Nullable FaultAct probe,
    String shown,
    boolean isSeenByEnd,
    @Nullable FaultAct mending,
    boolean mayCrashNodes)
    implements FaultProvider {

  private static final List<String> KEYS =
      List.of("description", "on", "begin", "end", "probe", "shows", "heals");

  /** The value of {@code heals} for a fault that may make nodes exit. */
  private static final String RESTART = "restart";

  /** The value of {@code probe} for a fault that is expected to make nodes exit. */
  private static final String DOWN = "down";

  /** Matches a command that reaches another host. */
  private static final Pattern REMOTE = Pattern.compile("\\{host}|(^|[\\s/(])(ssh|scp)\\s");

  private static final int MAX_TRIES = 40;
  private static final long AGAIN_AFTER_MILLIS = 200;

  /** Parses the {@code faults} section of {@code system}. */
  static List<FileFault> all(YamlNode.Mapping system, FileTemplates templates, Path here) {
    List<FileFault> faults = new ArrayList<>();
    for (Map.Entry<String, YamlNode.Entry> entry :
        system.within("faults", List.of()).entries().entrySet()) {
      String name = entry.getKey();
      if (!CustomFault.isName(name) || name.contains(".")) {
        throw new UserError(
            entry.getValue().where(),
            "'%s' is not a valid fault name; use lowercase letters, digits and hyphens, and avoid the built-in names in 'list faults'"
                .formatted(name));
      }
      faults.add(read(name, entry.getValue().value().mapping("a fault", KEYS), templates, here));
    }
    return faults;
  }

  private static FileFault read(
      String name, YamlNode.Mapping fault, FileTemplates templates, Path here) {
    Optional<YamlNode.Text> on = fault.text("on");
    Reach reach =
        on.isPresent() ? on.get().choice(List.of(Reach.values()), Reach::word) : Reach.NODE;
    if (fault.list("begin").isEmpty()) {
      throw fault.wrong(
          "'begin' is missing: give the command that injects the fault, or an HTTP request such as 'POST /admin/backup'");
    }
    boolean mayCrashNodes = is(fault, "heals", RESTART);
    boolean isSeenByEnd = is(fault, "probe", DOWN);
    if (isSeenByEnd && !mayCrashNodes) {
      throw fault.wrong(
          "'probe: down' requires 'heals: restart'; otherwise the node would stay down");
    }
    Optional<YamlNode.Text> shows = fault.text("shows");
    FaultAct probe = isSeenByEnd ? null : act(fault, "probe", templates, here, reach);
    if (shows.isPresent() && probe == null) {
      throw shows
          .get()
          .wrong("'shows' requires a 'probe' command or request whose output it can match");
    }
    return new FileFault(
        name,
        fault
            .text("description")
            .map(YamlNode.Text::value)
            .orElse(
                String.join(" ", fault.list("begin").stream().map(YamlNode.Text::value).toList())),
        reach,
        Objects.requireNonNull(act(fault, "begin", templates, here, reach)),
        act(fault, "end", templates, here, reach),
        probe,
        shows.map(YamlNode.Text::value).orElse(""),
        isSeenByEnd,
        mayCrashNodes ? null : act(fault, "heals", templates, here, reach),
        mayCrashNodes);
  }

  private static boolean is(YamlNode.Mapping fault, String key, String word) {
    return fault.list(key).stream().map(YamlNode.Text::value).toList().equals(List.of(word));
  }

  private static @Nullable FaultAct act(
      YamlNode.Mapping fault, String key, FileTemplates templates, Path here, Reach reach) {
    return fault.list(key).isEmpty()
        ? null
        : FaultAct.read(fault, key, templates, here, reach == Reach.CLUSTER);
  }

  @Override
  public void begin(FaultedNode node) throws Exception {
    validate(node); // Never begin a fault that could not be ended.
    perform(beginning, node);
  }

  /** Applies {@link FaultAct#validate} to every action. */
  void validate(FaultedNode node) {
    acts().forEach(act -> act.validate(node));
  }

  /**
   * Executes an action, retrying refused connections because a node that was just started may not
   * be listening yet.
   */
  private static void perform(FaultAct act, FaultedNode node)
      throws IOException, InterruptedException {
    for (int tries = 1; ; tries++) {
      try {
        act.perform(node);
        return;
      } catch (ConnectException e) {
        if (tries == MAX_TRIES) {
          throw e;
        }
        Thread.sleep(AGAIN_AFTER_MILLIS);
      }
    }
  }

  /** Runs the {@code end} action, or the {@code heals} action if there is none. */
  @Override
  public void end(FaultedNode node) throws Exception {
    end(ending == null ? mending : ending, node);
  }

  @Override
  public void forceEnd(FaultedNode node) throws Exception {
    end(mending == null ? ending : mending, node);
  }

  /** Runs a cleanup action, unless it refers to a process that is no longer running. */
  private static void end(@Nullable FaultAct act, FaultedNode node) throws Exception {
    if (act == null || (!node.runs() && !act.handles().isEmpty())) {
      return;
    }
    try {
      perform(act, node);
    } catch (FaultAct.NothingThereException unused) {
      // The fault has already ended.
    }
  }

  @Override
  public Optional<Boolean> hasEffect(FaultedNode node) throws Exception {
    if (isSeenByEnd) {
      return Optional.of(!node.runs());
    }
    return probe == null ? Optional.empty() : Optional.of(probe.perform(node).contains(shown));
  }

  private List<FaultAct> acts() {
    return Stream.of(beginning, ending, probe, mending).filter(Objects::nonNull).toList();
  }

  @Override
  public Optional<String> refusal(String cluster) {
    return refusal(acts(), cluster);
  }

  /** Returns why {@code acts} cannot run with this kind of cluster, or empty if they can. */
  static Optional<String> refusal(List<FaultAct> acts, String cluster) {
    List<String> handles = acts.stream().flatMap(act -> act.handles().stream()).toList();
    return switch (cluster) {
      case "process" -> named(handles, "pid", cluster);
      case "docker" -> named(handles, "container", cluster).or(() -> dataOutsideContainer(acts));
      case "ssh" -> named(handles, "host", cluster).or(() -> dataOutsideHost(acts));
      case "existing" -> named(handles, "node", cluster).or(() -> unknownData(acts));
      default ->
          acts.stream().anyMatch(FaultAct.OfCommand.class::isInstance)
              ? Optional.of(
                  "it runs a command, which cannot reach simulated nodes; use an HTTP request instead")
              : handles.stream()
                  .findFirst()
                  .map("it uses {%s}, which simulated nodes do not have"::formatted);
    };
  }

  private static Stream<FaultAct.OfCommand> commandsWithData(List<FaultAct> acts) {
    return acts.stream()
        .filter(FaultAct.OfCommand.class::isInstance)
        .map(FaultAct.OfCommand.class::cast)
        .filter(command -> command.uses("data"));
  }

  /**
   * Rejects commands that use a container's data path outside the container. On this machine, a
   * path such as {@code /var/lib/etcd} may hold real data.
   */
  private static Optional<String> dataOutsideContainer(List<FaultAct> acts) {
    return commandsWithData(acts)
            .noneMatch(command -> command.usesDataLocally(part -> part.contains("{container}")))
        ? Optional.empty()
        : Optional.of(
            "its command runs on this machine, but {data} is a path inside the container; use 'docker exec {container} ...'");
  }

  /**
   * Rejects commands that use a host's data path on this machine, where they would succeed without
   * affecting the node.
   */
  private static Optional<String> dataOutsideHost(List<FaultAct> acts) {
    return commandsWithData(acts)
            .noneMatch(command -> command.usesDataLocally(REMOTE.asPredicate()))
        ? Optional.empty()
        : Optional.of(
            "its command runs on this machine, but {data} is a path on the node's host; use 'ssh {host} ...', and quote the remote command if it has operators such as && or >");
  }

  /**
   * Rejects commands that use the data directory of an existing cluster, which is unknown. The
   * variable would be empty, so <code>rm -rf {data}/*</code> would start at the root.
   */
  private static Optional<String> unknownData(List<FaultAct> acts) {
    return commandsWithData(acts)
        .findAny()
        .map(unused ->
            "it uses {data}, which --cluster existing does not provide; write the path itself");
  }

  /**
   * Returns an error if {@code handles} contains any identifier other than {@code known}, the one
   * that this kind of cluster provides.
   */
  private static Optional<String> named(List<String> handles, String known, String cluster) {
    return handles.stream()
        .filter(handle -> !handle.equals(known))
        .findFirst()
        .map(handle ->
            "it uses {%s}, which --cluster %s does not provide; use {%s}"
                .formatted(handle, cluster, known));
  }

  /**
   * Returns the cleanup command, since it may have to undo changes to this machine. A command that
   * targets a running node is omitted, because its effect ends with that node.
   */
  @Override
  public List<String> endAfterCrash(FaultedNode node) throws IOException {
    return (mending == null ? ending : mending) instanceof FaultAct.OfCommand command
            && command.handles().isEmpty()
        ? command.fromAnywhere(node)
        : List.of();
  }
}
