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
 * @param expectedOutput the text that the probe's output must then contain; empty to accept any
 *     output
 * @param expectsNodeDown whether the effect is verified by the node being down
 * @param healAction forcibly cleans up what {@code end} could not; null if there is no such action
 */
record FileDefinedFault(
    String name,
    String description,
    Reach reach,
    FileFaultAction beginAction,
    @Nullable FileFaultAction endAction,
    @Nullable FileFaultAction probe,
    String expectedOutput,
    boolean expectsNodeDown,
    @Nullable FileFaultAction healAction,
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

  private static final int MAX_CONNECT_ATTEMPTS = 40;
  private static final long RETRY_DELAY_MILLIS = 200;

  /** Parses the {@code faults} section of {@code system}. */
  static List<FileDefinedFault> readAll(
      YamlNode.Mapping system, TemplateParser templates, Path baseDirectory) {
    List<FileDefinedFault> faults = new ArrayList<>();
    for (Map.Entry<String, YamlNode.Entry> entry :
        system.childMapping("faults", List.of()).entries().entrySet()) {
      String name = entry.getKey();
      if (!CustomFault.isValidName(name) || name.contains(".")) {
        throw new UserError(
            entry.getValue().location(),
            "'%s' is not a valid fault name; use lowercase letters, digits and hyphens, and avoid the built-in names in 'list faults'"
                .formatted(name));
      }
      faults.add(
          read(name, entry.getValue().value().mapping("a fault", KEYS), templates, baseDirectory));
    }
    return faults;
  }

  private static FileDefinedFault read(
      String name, YamlNode.Mapping fault, TemplateParser templates, Path baseDirectory) {
    Optional<YamlNode.Text> on = fault.text("on");
    Reach reach =
        on.isPresent() ? on.get().choice(List.of(Reach.values()), Reach::word) : Reach.NODE;
    if (fault.list("begin").isEmpty()) {
      throw fault.error(
          "'begin' is missing: give the command that injects the fault, or an HTTP request such as 'POST /admin/backup'");
    }
    boolean mayCrashNodes = hasValue(fault, "heals", RESTART);
    boolean expectsNodeDown = hasValue(fault, "probe", DOWN);
    if (expectsNodeDown && !mayCrashNodes) {
      throw fault.error(
          "'probe: down' requires 'heals: restart'; otherwise the node would stay down");
    }
    Optional<YamlNode.Text> shows = fault.text("shows");
    FileFaultAction probe =
        expectsNodeDown ? null : readAction(fault, "probe", templates, baseDirectory, reach);
    if (shows.isPresent() && probe == null) {
      throw shows
          .get()
          .error("'shows' requires a 'probe' command or request whose output it can match");
    }
    return new FileDefinedFault(
        name,
        fault
            .text("description")
            .map(YamlNode.Text::value)
            .orElse(
                String.join(" ", fault.list("begin").stream().map(YamlNode.Text::value).toList())),
        reach,
        Objects.requireNonNull(readAction(fault, "begin", templates, baseDirectory, reach)),
        readAction(fault, "end", templates, baseDirectory, reach),
        probe,
        shows.map(YamlNode.Text::value).orElse(""),
        expectsNodeDown,
        mayCrashNodes ? null : readAction(fault, "heals", templates, baseDirectory, reach),
        mayCrashNodes);
  }

  private static boolean hasValue(YamlNode.Mapping fault, String key, String expected) {
    return fault.list(key).stream().map(YamlNode.Text::value).toList().equals(List.of(expected));
  }

  private static @Nullable FileFaultAction readAction(
      YamlNode.Mapping fault,
      String key,
      TemplateParser templates,
      Path baseDirectory,
      Reach reach) {
    return fault.list(key).isEmpty()
        ? null
        : FileFaultAction.read(fault, key, templates, baseDirectory, reach == Reach.CLUSTER);
  }

  @Override
  public void begin(FaultedNode node) throws Exception {
    validate(node); // Never begin a fault that could not be ended.
    perform(beginAction, node);
  }

  /** Applies {@link FileFaultAction#validate} to every action. */
  void validate(FaultedNode node) {
    actions().forEach(action -> action.validate(node));
  }

  /**
   * Executes an action, retrying refused connections because a node that was just started may not
   * be listening yet.
   */
  private static void perform(FileFaultAction action, FaultedNode node)
      throws IOException, InterruptedException {
    for (int tries = 1; ; tries++) {
      try {
        action.perform(node);
        return;
      } catch (ConnectException e) {
        if (tries == MAX_CONNECT_ATTEMPTS) {
          throw e;
        }
        Thread.sleep(RETRY_DELAY_MILLIS);
      }
    }
  }

  /** Runs the {@code end} action, or the {@code heals} action if there is none. */
  @Override
  public void end(FaultedNode node) throws Exception {
    end(endAction == null ? healAction : endAction, node);
  }

  @Override
  public void forceEnd(FaultedNode node) throws Exception {
    end(healAction == null ? endAction : healAction, node);
  }

  /** Runs a cleanup action, unless it refers to a process that is no longer running. */
  private static void end(@Nullable FileFaultAction action, FaultedNode node) throws Exception {
    if (action == null || (!node.runs() && !action.usedNodeIdVariables().isEmpty())) {
      return;
    }
    try {
      perform(action, node);
    } catch (FileFaultAction.NotFoundException _) {
      // The fault has already ended.
    }
  }

  @Override
  public Optional<Boolean> hasEffect(FaultedNode node) throws Exception {
    if (expectsNodeDown) {
      return Optional.of(!node.runs());
    }
    return probe == null
        ? Optional.empty()
        : Optional.of(probe.perform(node).contains(expectedOutput));
  }

  private List<FileFaultAction> actions() {
    return Stream.of(beginAction, endAction, probe, healAction).filter(Objects::nonNull).toList();
  }

  @Override
  public Optional<String> refusal(String clusterKind) {
    return refusal(actions(), clusterKind);
  }

  /** Returns why {@code actions} cannot run with this kind of cluster, or empty if they can. */
  static Optional<String> refusal(List<FileFaultAction> actions, String clusterKind) {
    List<String> handles =
        actions.stream().flatMap(action -> action.usedNodeIdVariables().stream()).toList();
    return switch (clusterKind) {
      case "process" -> unsupportedVariable(handles, "pid", clusterKind);
      case "docker" ->
          unsupportedVariable(handles, "container", clusterKind)
              .or(() -> rejectDataPathOutsideContainer(actions));
      case "ssh" ->
          unsupportedVariable(handles, "host", clusterKind)
              .or(() -> rejectDataPathOutsideHost(actions));
      case "existing" ->
          unsupportedVariable(handles, "node", clusterKind)
              .or(() -> rejectUnknownDataDirectory(actions));
      default ->
          actions.stream().anyMatch(FileFaultAction.CommandAction.class::isInstance)
              ? Optional.of(
                  "it runs a command, which cannot reach simulated nodes; use an HTTP request instead")
              : handles.stream()
                  .findFirst()
                  .map("it uses {%s}, which simulated nodes do not have"::formatted);
    };
  }

  private static Stream<FileFaultAction.CommandAction> commandsUsingDataDirectory(
      List<FileFaultAction> actions) {
    return actions.stream()
        .filter(FileFaultAction.CommandAction.class::isInstance)
        .map(FileFaultAction.CommandAction.class::cast)
        .filter(command -> command.uses("data"));
  }

  /**
   * Rejects commands that use a container's data path outside the container. On this machine, a
   * path such as {@code /var/lib/etcd} may hold real data.
   */
  private static Optional<String> rejectDataPathOutsideContainer(List<FileFaultAction> actions) {
    return commandsUsingDataDirectory(actions)
            .noneMatch(command -> command.usesDataLocally(part -> part.contains("{container}")))
        ? Optional.empty()
        : Optional.of(
            "its command runs on this machine, but {data} is a path inside the container; use 'docker exec {container} ...'");
  }

  /**
   * Rejects commands that use a host's data path on this machine, where they would succeed without
   * affecting the node.
   */
  private static Optional<String> rejectDataPathOutsideHost(List<FileFaultAction> actions) {
    return commandsUsingDataDirectory(actions)
            .noneMatch(command -> command.usesDataLocally(REMOTE.asPredicate()))
        ? Optional.empty()
        : Optional.of(
            "its command runs on this machine, but {data} is a path on the node's host; use 'ssh {host} ...', and quote the remote command if it has operators such as && or >");
  }

  /**
   * Rejects commands that use the data directory of an existing cluster, which is unknown. The
   * variable would be empty, so <code>rm -rf {data}/*</code> would start at the root.
   */
  private static Optional<String> rejectUnknownDataDirectory(List<FileFaultAction> actions) {
    return commandsUsingDataDirectory(actions)
        .findAny()
        .map(_ ->
            "it uses {data}, which --cluster existing does not provide; write the path itself");
  }

  /**
   * Returns an error if {@code handles} contains any identifier other than {@code supported}, the
   * one that this kind of cluster provides.
   */
  private static Optional<String> unsupportedVariable(
      List<String> handles, String supported, String clusterKind) {
    return handles.stream()
        .filter(handle -> !handle.equals(supported))
        .findFirst()
        .map(handle ->
            "it uses {%s}, which --cluster %s does not provide; use {%s}"
                .formatted(handle, clusterKind, supported));
  }

  /**
   * Returns the cleanup command, since it may have to undo changes to this machine. A command that
   * targets a running node is omitted, because its effect ends with that node.
   */
  @Override
  public List<String> endAfterCrash(FaultedNode node) throws IOException {
    return (healAction == null ? endAction : healAction)
                instanceof FileFaultAction.CommandAction command
            && command.usedNodeIdVariables().isEmpty()
        ? command.standaloneCommand(node)
        : List.of();
  }
}
