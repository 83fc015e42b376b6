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
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.MissingArgumentException;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.apache.commons.cli.UnrecognizedOptionException;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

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
    for (Option given : tokenize(args).getOptions()) {
      ServerOption option = ServerOption.fromKey(given.getLongOpt());
      if (!options.putIfAbsent(option, given.getValue("true"))) {
        throw new ConfigException(option.flag() + " is given twice");
      }
    }
    if (options.has(ServerOption.HELP)) {
      printHelp(out);
      return Optional.empty();
    }
    if (options.has(ServerOption.CONFIG_FILE)) {
      readFile(Path.of(options.text(ServerOption.CONFIG_FILE)));
    }
    return Optional.of(options.toConfig());
  }

  private static CommandLine tokenize(List<String> args) throws ConfigException {
    Options known = new Options();
    Arrays.stream(ServerOption.values()).map(ServerOption::declaration).forEach(known::addOption);
    try {
      CommandLine line =
          DefaultParser.builder()
              .setAllowPartialMatching(false)
              .setStripLeadingAndTrailingQuotes(false)
              .get()
              .parse(known, args.toArray(String[]::new));
      if (!line.getArgList().isEmpty()) {
        throw unknownOption(line.getArgList().getFirst());
      }
      return line;
    } catch (UnrecognizedOptionException e) {
      throw unknownOption(e.getOption());
    } catch (MissingArgumentException e) {
      ServerOption option = ServerOption.fromKey(e.getOption().getLongOpt());
      throw new ConfigException(option.flag() + " needs a value: " + option.valuePlaceholder);
    } catch (ParseException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
  }

  private static ConfigException unknownOption(String argument) {
    List<String> flags = Arrays.stream(ServerOption.values()).map(ServerOption::flag).toList();
    return new ConfigException(
        "unknown option '" + argument + "'" + suggestion(argument.split("=", 2)[0], flags));
  }

  /** Returns {@code "; did you mean X?"} for the closest name, or "" if none is close. */
  static String suggestion(String input, Collection<String> names) {
    ToIntFunction<String> distance = name -> new DamerauLevenshteinDistance().apply(input, name);
    return names.stream()
        .min(Comparator.comparingInt(distance))
        .filter(name -> 3 * distance.applyAsInt(name) <= Math.max(input.length(), name.length()))
        .map(name -> "; did you mean " + name + "?")
        .orElse("");
  }

  private void readFile(Path path) throws ConfigException {
    List<String> keys =
        Arrays.stream(ServerOption.values())
            .filter(ServerOption::isAllowedInConfigFile)
            .map(ServerOption::key)
            .toList();
    new ConfigFile(path, keys)
        .read()
        .forEach((key, value) -> options.putIfAbsent(ServerOption.fromKey(key), value));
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
        throw error(lineNumber, "unknown key '" + key + "'" + suggestion(key, knownKeys));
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
