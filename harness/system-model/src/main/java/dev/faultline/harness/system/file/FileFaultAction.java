package dev.faultline.harness.system.file;

import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.driver.HttpTemplate;
import dev.faultline.harness.system.machine.LocalCommand;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An action of a {@linkplain FileDefinedFault fault in a system file}: a local command, such as
 * {@code kill -TERM {pid}}, or an HTTP request to a node, such as {@code POST /admin/backup}.
 */
sealed interface FileFaultAction {

  /**
   * The variables that identify a running node. They exist only while it runs, and may change on
   * restart.
   */
  List<String> NODE_ID_VARIABLES = List.of("pid", "container", "host");

  /**
   * Executes the action, and returns the command's output or the response body.
   *
   * @throws IOException if it did not succeed
   */
  String perform(FaultedNode node) throws IOException, InterruptedException;

  /**
   * Checks that the values for {@code node} can be filled in, without running anything.
   *
   * @throws UserError if a value cannot be passed to a shell safely
   */
  default void validate(FaultedNode node) {}

  /** Returns those of the {@link #NODE_ID_VARIABLES} that this action uses. */
  default List<String> usedNodeIdVariables() {
    return NODE_ID_VARIABLES.stream().filter(this::uses).toList();
  }

  boolean uses(String variable);

  /**
   * Parses the action under {@code key} in {@code fault}.
   *
   * @param baseDirectory the system file's directory
   * @param allowsAnyNode whether the action may be sent to any node
   */
  static FileFaultAction read(
      YamlNode.Mapping fault,
      String key,
      TemplateParser templates,
      Path baseDirectory,
      boolean allowsAnyNode) {
    List<YamlNode.Text> texts = fault.list(key);
    if (texts.size() == 1 && fault.value(key).orElseThrow() instanceof YamlNode.Text text) {
      Matcher request = HttpAction.SYNTAX.matcher(text.source().strip());
      if (request.matches()) {
        List<Template> parts =
            templates.parseCommand(
                List.of(
                    new YamlNode.Text(text.location(), request.group("place")),
                    new YamlNode.Text(
                        text.location(), Optional.ofNullable(request.group("body")).orElse(""))),
                NODE_ID_VARIABLES);
        return new HttpAction(
            request.group("method"),
            parts.getFirst().keepingReferences(),
            parts.getLast().keepingReferences(),
            allowsAnyNode);
      }
      return new CommandAction(
          true, templates.parseCommand(List.of(text), NODE_ID_VARIABLES), baseDirectory);
    }
    return new CommandAction(
        false,
        templates.parseCommand(TemplateParser.resolveExecutable(texts), NODE_ID_VARIABLES),
        baseDirectory);
  }

  /**
   * A command that runs on this machine.
   *
   * @param usesShell whether it is a shell command line rather than a list of arguments
   * @param baseDirectory the system file's directory
   */
  record CommandAction(boolean usesShell, List<Template> argumentTemplates, Path baseDirectory)
      implements FileFaultAction {

    /** Matches the text between unquoted shell operators. */
    private static final Pattern SIMPLE_COMMAND =
        Pattern.compile(
            "(?:[^;&|<>\\n'\"\\\\]++|\\\\.|'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\")++",
            Pattern.DOTALL);

    @Override
    public boolean uses(String variable) {
      return argumentTemplates.stream().anyMatch(word -> word.uses(variable));
    }

    /**
     * Returns whether {@code {data}} occurs outside every command that {@code isRemote} accepts.
     * The target of a redirection, and whatever follows an unquoted operator, are on this machine.
     */
    boolean usesDataLocally(Predicate<String> isRemote) {
      String text = argumentTemplates.stream().map(Template::text).collect(Collectors.joining(" "));
      Stream<String> commands =
          usesShell
              ? SIMPLE_COMMAND.matcher(text).results().map(MatchResult::group)
              : Stream.of(text);
      return uses("data")
          && commands.anyMatch(command -> command.contains("{data}") && !isRemote.test(command));
    }

    @Override
    public void validate(FaultedNode node) {
      List<String> _ = arguments(node, Maps.toMap(NODE_ID_VARIABLES, handle -> handle));
    }

    /** Returns the arguments of the process, which for a shell command begin with the shell. */
    private List<String> arguments(FaultedNode node, Map<String, String> fallbackVariables) {
      List<ShellWord> command = new ArrayList<>();
      if (usesShell) {
        LocalCommand.SHELL.forEach(word -> command.add(ShellWord.literal(word)));
      }
      for (Template word : argumentTemplates) {
        command.add(
            word.with(fallbackVariables)
                .with(node.handles())
                .toShellWord(node.addresses(), SystemOptions.STANDARD));
      }
      return ShellCommands.arguments(command);
    }

    List<String> arguments(FaultedNode node) throws IOException {
      if (!node.handles().keySet().containsAll(usedNodeIdVariables())) {
        throw new IOException(node.name() + " is not running");
      }
      return arguments(node, Map.of());
    }

    @Override
    public String perform(FaultedNode node) throws IOException {
      return new LocalCommand(arguments(node), baseDirectory).run();
    }

    /** Returns a command that changes to the system file's directory and then runs this one. */
    List<String> standaloneCommand(FaultedNode node) throws IOException {
      List<String> command =
          new ArrayList<>(
              List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", baseDirectory.toString()));
      command.addAll(arguments(node));
      return command;
    }
  }

  /**
   * An HTTP request. If it has only a path, it is sent to the node's client port.
   *
   * @param allowsAnyNode whether to try the other nodes in turn if the first rejects the request,
   *     as a follower may
   */
  record HttpAction(String method, Template url, Template body, boolean allowsAnyNode)
      implements FileFaultAction {

    static final Pattern SYNTAX =
        Pattern.compile(
            "(?<method>GET|HEAD|POST|PUT|PATCH|DELETE)\\s+(?<place>(https?://|/)\\S*)"
                + "(\\s+(?<body>.+))?",
            Pattern.DOTALL);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(8);

    private static final int NOT_FOUND = 404;
    private static final int GONE = 410;

    @Override
    public boolean uses(String variable) {
      return url.uses(variable) || body.uses(variable);
    }

    @Override
    public String perform(FaultedNode node) throws IOException, InterruptedException {
      return send(node, RESPONSE_TIMEOUT);
    }

    String urlFor(FaultedNode node) {
      return HttpTemplate.EMPTY.path(
          url.with(node.handles()).expand(node.addresses(), SystemOptions.STANDARD));
    }

    String bodyFor(FaultedNode node) {
      return HttpTemplate.EMPTY.body(
          body.with(node.handles()).expand(node.addresses(), SystemOptions.STANDARD));
    }

    /** Sends the request, and returns the body of the first successful response. */
    String send(FaultedNode node, Duration timeout) throws IOException, InterruptedException {
      if (!node.handles().keySet().containsAll(usedNodeIdVariables())) {
        throw new IOException(node.name() + " is not running");
      }
      String filled = urlFor(node);
      String text = bodyFor(node);
      if (!filled.startsWith("/")) {
        return sendTo(node, filled, text, timeout);
      }
      Set<InetSocketAddress> targets = new LinkedHashSet<>(List.of(node.addresses().client()));
      if (allowsAnyNode) {
        NodeAddresses addresses = node.addresses();
        targets.addAll(
            Maps.filterKeys(addresses.clients(), addresses.peers()::containsKey).values());
      }
      List<IOException> failures = new ArrayList<>();
      for (InetSocketAddress target : targets) {
        try {
          String scheme = node.tls().isPresent() ? "https://" : "http://";
          return sendTo(node, scheme + NodeAddresses.text(target) + filled, text, timeout);
        } catch (IOException e) {
          failures.add(e);
        }
      }
      throw failures.stream()
          .filter(failure -> !(failure instanceof ConnectException))
          .findFirst()
          .orElse(failures.getFirst());
    }

    private String sendTo(FaultedNode node, String url, String requestBody, Duration timeout)
        throws IOException, InterruptedException {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .followRedirects(HttpClient.Redirect.NORMAL);
      node.tls().ifPresent(builder::sslContext);
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(url))
              .timeout(timeout)
              .method(method, HttpRequest.BodyPublishers.ofString(requestBody));
      if (requestBody.startsWith("{") || requestBody.startsWith("[")) {
        request.header("Content-Type", "application/json");
      }
      HttpClient client = builder.build();
      try {
        HttpResponse<String> response =
            client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        int status = response.statusCode();
        if (status / 100 == 2) {
          return response.body();
        }
        String message =
            "%s %s returned HTTP %s %s"
                .formatted(method, url, status, response.body().strip())
                .strip();
        throw status == NOT_FOUND || status == GONE
            ? new NotFoundException(message)
            : new IOException(message);
      } catch (ConnectException e) {
        throw (ConnectException) new ConnectException(url + " cannot be reached").initCause(e);
      } finally {
        client.shutdownNow();
      }
    }
  }

  /**
   * Signals a 404 or 410 response. When a fault is being removed, it means that the fault has
   * already ended.
   */
  final class NotFoundException extends IOException {

    NotFoundException(String message) {
      super(message);
    }
  }
}
