package dev.faultline.harness.scenario;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.secrets.Credentials;
import dev.faultline.results.text.SecretMask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * References of the form {@code {env:NAME}}, which stand for secrets in options. Thread-safe.
 *
 * <p>A secret is replaced as its option is read, and put back only for the system under test, so
 * whatever stores, prints or hashes options sees the reference. This process remembers the values
 * that it has replaced. Any other takes them from its environment.
 */
public final class SecretReferences {
  private static final Pattern REFERENCE = Pattern.compile("\\{env:(\\w+)}");

  /** Begins the variables that Faultline has named. With any other, a user declares a secret. */
  private static final String PREFIX = "FAULTLINE_SECRET_";

  private static final Map<String, String> VALUES = new ConcurrentHashMap<>();

  /** The host's credentials that are long enough to be recognized by their values. */
  private static final Map<String, String> HOST_SECRETS =
      new TreeMap<>(
          Maps.filterEntries(
              System.getenv(),
              each ->
                  each.getKey().matches("\\w+")
                      && each.getValue().length() >= 16
                      && Credentials.isSecret(each.getKey(), each.getValue())));

  private SecretReferences() {}

  /** Returns the variables that a child process needs in order to expand the references. */
  public static Map<String, String> variables() {
    return Collections.unmodifiableMap(VALUES);
  }

  /** Sets one of the {@link #variables} of the parent process. */
  public static void define(String variable, String secret) {
    VALUES.put(variable, secret);
  }

  /** Returns {@code text}, a value of {@code key}, with references in place of its secrets. */
  public static String conceal(ScenarioKey<?> key, String text) {
    if (key.equals(ClusterSettings.ARGUMENTS)) {
      List<String> words = ProgramArguments.split(text);
      List<String> concealed = replace(words, SecretReferences::bind);
      return concealed.equals(words) ? text : String.join(" ", concealed);
    }
    return key.equals(ChaosSettings.CHAOS_COMMAND) || Scenario.isPluginKey(key)
        ? replace(key.word(), text, SecretReferences::bind)
        : text;
  }

  /**
   * Masks the secrets in the {@code words} of a command line or an option, and keeps all else
   * readable, because stored runs need their paths and options.
   */
  public static void exemptAllButSecrets(List<String> words) {
    BinaryOperator<String> remove =
        (name, secret) -> {
          if (name.contains(":")) {
            return secret; // The tag of an image, or a part of a fault's name.
          }
          Credentials.OUTPUT.add(secret);
          return "{secret}";
        };
    replace(words, remove).forEach(SecretMask.OUTPUT::exempt);
  }

  private static List<String> replace(List<String> words, BinaryOperator<String> replacement) {
    List<String> replaced = new ArrayList<>();
    String flag = "";
    for (String word : words) {
      int start = word.matches("(?s)[\\w.-]+=[^=].*") ? word.indexOf('=') + 1 : 0;
      boolean isFlag = word.startsWith("-");
      replaced.add(
          !isFlag && (start == 0 || Credentials.isSecret(flag, word))
              ? replace(flag, word, replacement)
              : word.substring(0, start)
                  + replace(
                      word.substring(0, Math.max(0, start - 1)),
                      word.substring(start),
                      replacement));
      flag = isFlag && start == 0 ? word : "";
    }
    return replaced;
  }

  private static String replace(String name, String value, BinaryOperator<String> replacement) {
    if (Credentials.isSecret(name, value) && !hasReference(value)) {
      return replacement.apply(name, value);
    }
    String replaced = Credentials.replaceEmbedded(name, value, replacement);
    for (Map.Entry<String, String> host : HOST_SECRETS.entrySet()) {
      replaced = replaced.replace(host.getValue(), "{env:" + host.getKey() + "}");
    }
    return replaced;
  }

  /** Names the variable after the credential, never after its value. */
  private static synchronized String bind(String name, String secret) {
    String first =
        PREFIX
            + name.toUpperCase(Locale.ROOT).replaceAll("^\\W+|\\W+$", "").replaceAll("\\W+", "_");
    String variable = first;
    for (int i = 2; valueOf(variable) != null && !secret.equals(valueOf(variable)); i++) {
      variable = first + "_" + i;
    }
    define(variable, Credentials.OUTPUT.add(secret));
    return "{env:" + variable + "}";
  }

  private static @Nullable String valueOf(String variable) {
    String value = VALUES.getOrDefault(variable, System.getenv(variable));
    return value == null || value.isEmpty() ? null : value; // CI sets a missing secret to "".
  }

  static boolean hasReference(String text) {
    return REFERENCE.matcher(text).find();
  }

  /**
   * Replaces the references with their values, which are masked from now on. One whose variable is
   * not set remains, because only a run needs it; see {@link #require}.
   */
  static String expand(String text) {
    return REFERENCE
        .matcher(text)
        .replaceAll(reference -> {
          String secret = valueOf(reference.group(1));
          if (secret == null) {
            return "$0";
          }
          if (reference.group(1).startsWith(PREFIX)) {
            Credentials.OUTPUT.add(secret);
          } else {
            Credentials.OUTPUT.declare(secret);
          }
          return Matcher.quoteReplacement(secret);
        });
  }

  static List<String> expand(List<String> words) {
    return words.stream().map(SecretReferences::expand).toList();
  }

  /** Like {@link #expand}, but the shell expands declared secrets, and so never parses them. */
  static String expandForShell(String script) {
    return REFERENCE
        .matcher(script)
        .replaceAll(reference -> {
          String value = Matcher.quoteReplacement(expand(reference.group()));
          return reference.group(1).startsWith(PREFIX) ? value : "\\${$1}";
        });
  }

  /** Masks the values that a setting of a system file refers to. */
  static void declare(YamlNode.Text setting) {
    var _ = expand(referencesIn(setting));
  }

  private static List<String> referencesIn(YamlNode.Text setting) {
    return EnvironmentReferences.REFERENCE
        .matcher(setting.source())
        .results()
        .map(MatchResult::group)
        .toList();
  }

  /** Throws a {@link UserError} if a variable that {@code setting} refers to has no value. */
  static void require(YamlNode.Text setting) {
    for (String reference : referencesIn(setting)) {
      if (expand(reference).equals(reference)) {
        throw setting.error(reference + " has no value; set that variable in the environment");
      }
    }
  }

  /** Throws a {@link UserError} that names the variables which {@code texts} lack, if any. */
  static void require(Collection<String> texts) {
    List<String> missing =
        texts.stream()
            .flatMap(text -> REFERENCE.matcher(text).results())
            .filter(reference -> expand(reference.group()).equals(reference.group()))
            .map(reference -> reference.group(1))
            .distinct()
            .toList();
    if (!missing.isEmpty()) {
      throw new UserError(
          "secrets",
          "the options refer to secrets, which are never stored; set "
              + String.join(", ", missing)
              + " in the environment");
    }
  }
}
