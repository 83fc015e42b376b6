package dev.faultline.raft.server;

import dev.faultline.raft.server.StartException.ConfigException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

final class Arguments {

  private static final String USAGE =
      """
      Usage: raft-server --data-dir DIR [OPTION]...
      One node of a Raft or Paxos cluster that speaks the etcd v3 API.

      """;

  private static final String EXIT_CODES =
      """

      Exit codes:
        0    stopped by SIGTERM, or at the end of standard input with --exit-with-stdin
        4    could not start, for example because a port or the data directory is unavailable
        5    the log is corrupt
        254  bad arguments or configuration
        255  internal error or disk failure
      """;

  private final ServerOptions options = new ServerOptions();

  /**
   * Parses {@code args} into a configuration. If they request help, prints it to {@code out} and
   * returns empty.
   */
  Optional<ServerConfig> parse(List<String> args, PrintStream out) throws ConfigException {
    String configFile = null;
    for (Iterator<String> remaining = args.iterator(); remaining.hasNext(); ) {
      String argument = remaining.next();
      int equals = argument.indexOf('=');
      ServerOption option =
          findOption(equals < 0 ? argument : argument.substring(0, equals), argument);
      String value = equals < 0 ? consumeValue(option, remaining) : argument.substring(equals + 1);
      if (!options.putIfAbsent(option, value)) {
        throw new ConfigException(option.flag() + " is given twice");
      }
      configFile = option == ServerOption.CONFIG_FILE ? value : configFile;
    }
    if (options.has(ServerOption.HELP)) {
      printHelp(out);
      return Optional.empty();
    }
    if (configFile != null) {
      readFile(Path.of(configFile));
    }
    return Optional.of(options.toConfig());
  }

  private static ServerOption findOption(String flag, String argument) throws ConfigException {
    List<String> flags = Arrays.stream(ServerOption.values()).map(ServerOption::flag).toList();
    return ServerOption.fromFlag(flag)
        .orElseThrow(() ->
            new ConfigException(
                "unknown option '" + argument + "'" + new NearestName(flags).hint(flag)));
  }

  private static String consumeValue(ServerOption option, Iterator<String> remaining)
      throws ConfigException {
    if (option.isSwitch()) {
      return "true";
    }
    String value = remaining.hasNext() ? remaining.next() : "";
    if (value.isEmpty() || ServerOption.fromFlag(value).isPresent()) {
      throw new ConfigException(option.flag() + " needs a value: " + option.valuePlaceholder);
    }
    return value;
  }

  private void readFile(Path path) throws ConfigException {
    List<String> keys =
        Arrays.stream(ServerOption.values())
            .filter(ServerOption::isAllowedInConfigFile)
            .map(ServerOption::key)
            .toList();
    new ConfigFile(path, keys)
        .read()
        .forEach((key, value) ->
            options.putIfAbsent(ServerOption.fromFlag("--" + key).orElseThrow(), value));
  }

  private static void printHelp(PrintStream out) {
    out.print(USAGE);
    for (ServerOption option : ServerOption.values()) {
      out.println(option.help());
    }
    out.print(EXIT_CODES);
  }

  /**
   * A configuration file with one option per line, as {@code key: value} or {@code key=value}. Keys
   * are the flag names without the leading dashes. Blank lines and lines starting with {@code #}
   * are ignored.
   */
  private record ConfigFile(Path path, Collection<String> knownKeys) {

    private static final Pattern LINE = Pattern.compile("([^:=]*)[:=](.*)", Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$", Pattern.DOTALL);

    Map<String, String> read() throws ConfigException {
      List<String> lines = lines();
      Map<String, String> values = new LinkedHashMap<>();
      for (int i = 0; i < lines.size(); i++) {
        String line = lines.get(i).strip();
        if (!line.isEmpty() && !line.startsWith("#")) {
          readLine(line, i + 1, values);
        }
      }
      return values;
    }

    private List<String> lines() throws ConfigException {
      try {
        return Files.readAllLines(path, StandardCharsets.UTF_8);
      } catch (NoSuchFileException e) {
        throw new ConfigException(path + ": no such file");
      } catch (IOException e) {
        throw new ConfigException(path + ": cannot be read: " + e.getMessage());
      }
    }

    private void readLine(String line, int lineNumber, Map<String, String> values)
        throws ConfigException {
      Matcher parts = LINE.matcher(line);
      if (!parts.matches()) {
        throw error(lineNumber, "expected 'key: value', found '" + line + "'");
      }
      String key = parts.group(1).strip();
      if (!knownKeys.contains(key)) {
        throw error(lineNumber, "unknown key '" + key + "'" + new NearestName(knownKeys).hint(key));
      }
      String value = QUOTED.matcher(parts.group(2).strip()).replaceFirst("$2");
      if (values.putIfAbsent(key, value) != null) {
        throw error(lineNumber, "'" + key + "' is given twice");
      }
    }

    private ConfigException error(int line, String message) {
      return new ConfigException(path + ":" + line + ": " + message);
    }
  }
}
