package dev.faultline.harness.secrets;

import dev.faultline.nemeses.CredentialNames;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Recognizes credentials by their names, and adds them to {@code mask}. */
public record Credentials(SecretMask mask) {
  /** Adds to the mask of this process. */
  public static final Credentials OUTPUT = new Credentials(SecretMask.OUTPUT);

  /** Matches XML from the end of a credential's name to the end of its value. */
  private static final String ELEMENT =
      "[\"']?(?:</\\w+>\\s*<(?:value|string))?(?: \\w+=\"[^\"]*\")*>\\s*+(?:<!\\[CDATA\\[(.*?)]]>|([^<]*[^<\\s])\\s*</)";

  /**
   * A credential in a query, a connection string, JSON, XML, SQL, a command line or a configuration
   * file. Its name may itself be a value, next to one called {@code value}. One group has its
   * value.
   */
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          ("%1$s%2$s|(?:%1$s(?:(?:[\"']?,?\\s*(?<!\\w)\"?value)?[\"']? *(?:=>|[:=]) *(?:Bearer |Basic )?| (?='))"
                  + "|(?:(?<!\\S)--[\\w.-]*%1$s|(?m:^)(?:password|requirepass)) +(?!-))"
                  + "(?:\"([^\"]*)\"|'([^']*)'|([^\\s&;\"']+))")
              .formatted(CredentialNames.CONFIGURED, ELEMENT));

  /** The end of the name of a setting whose value may be {@code user:password}. */
  private static final String LOGIN_NAME = "(?i:user|auth|login|(?<!\\S)-u)";

  /**
   * The password in {@code user:password}, before a host or after a {@link #LOGIN_NAME}. A port, a
   * path or a Unix group is no password, and a digest or version is no host. A plain word counts
   * only before a host with a port, because of {@code raft:apply-twice@lib}.
   */
  private static final Pattern LOGIN =
      Pattern.compile(
          ("(?<![^\\s=,;\"'>])(?!jdbc:|mailto:|sips?:|User:)[\\w.%%-]+%1$s"
                  + "(?!(?:[a-z-]+|v?\\d+\\.[\\w.-]+)(?:,|@(?![\\w.-]*(?:\\(|:\\d{4}))))"
                  + "((?:(?!://)[^\\s\"'{}<]){1,512})"
                  + "@(?!sha\\d+:|\\p{XDigit}{4,}(?![\\w.(-]))(?=[a-zA-Z/{\\[]|\\d+(?:\\.\\d+){3})"
                  + "|%2$s(?:\"? *[:=] *| +)[\"']?(?<user>[\\w.@-]+)%1$s"
                  + "(?!(?:\\k<user>|[a-z_-]{1,12})(?![^\\s\"']))([^\\s\"'{}]+)(?![^\\s\"'])")
              .formatted(":(?!/|[\\d.]{1,5}(?![^\\s\"'@,;:/]))", LOGIN_NAME));

  /** Values that only switch a credential on, or are the path of one. */
  private static final Pattern SWITCH_OR_PATH =
      Pattern.compile("\\d{0,2}|(?i:true|false|yes|no|on|off|none|null)|\\.{0,2}/[a-z\\d_./-]*");

  private static final Pattern TEMPLATE =
      Pattern.compile(".*\\{[\\w.:-]+}.*|\\$[A-Z_]+|\\$\\(.*|`.*");

  /** In a file of unknown syntax: a nested value, an expression, or the version of a package. */
  private static final Pattern NO_LITERAL = Pattern.compile("[$<\\[{|>].*|[~^]?\\d+(?:\\.\\d+)+");

  private static final Pattern GENERATED_VALUE =
      Pattern.compile("(?=.*\\d)(?=.*[a-zA-Z])[\\w+/=:.-]{16,}");
  private static final Pattern PUBLIC_NAME =
      Pattern.compile(
          "(?i)cache|public|author(?!iz)|(?:id|file|path|dir|url|uri|sock|host|image|version)$");
  private static final Pattern SECRET_FILE =
      Pattern.compile(CredentialNames.CONFIGURED + "(?:\\.txt)?$|\\.key$");
  private static final Pattern CONFIGURATION_FILE =
      Pattern.compile("\\.(?:conf|cnf|cfg|ini|toml|properties|ya?ml|json|xml|env|sql)$");
  private static final int MAX_FILE_BYTES = 256 << 10;

  /** Returns whether the whole {@code value} of the variable or flag {@code name} is secret. */
  public static boolean isSecret(String name, String value) {
    boolean isCount = name.regionMatches(true, name.length() - 6, "tokens", 0, 6);
    return CredentialNames.isCredential(name)
        ? !SWITCH_OR_PATH.matcher(value).matches() && !(isCount && value.matches("\\d+"))
        : CredentialNames.mayBeCredential(name)
            && !PUBLIC_NAME.matcher(name).find()
            && GENERATED_VALUE.matcher(value).matches()
            && !SWITCH_OR_PATH.matcher(value).matches();
  }

  /**
   * Replaces the passwords of logins and the values of credentials within {@code text}.
   *
   * @param setting the name of the variable or flag that has this text; may be empty
   * @param replacement receives the name and the value of each
   */
  public static String replaceEmbedded(
      String setting, String text, BinaryOperator<String> replacement) {
    String label = setting.matches(".*" + LOGIN_NAME) ? "user=" : "";
    String replaced = label + text;
    for (Pattern pattern : List.of(SecretMask.URL_PASSWORD, LOGIN, ASSIGNMENT)) {
      replaced =
          pattern
              .matcher(replaced)
              .replaceAll(found -> {
                int group =
                    IntStream.rangeClosed(1, found.groupCount())
                        .filter(i -> found.start(i) >= 0)
                        .max()
                        .orElse(1);
                String value = found.group(group);
                String before = found.group().substring(0, found.start(group) - found.start());
                String name = pattern.equals(ASSIGNMENT) ? before : "password";
                boolean isSecret =
                    isSecret(name.contains("tokens") ? "tokens" : "secret", value)
                        && !TEMPLATE.matcher(value).matches();
                return Matcher.quoteReplacement(
                    before
                        + (isSecret ? replacement.apply(name, value) : value)
                        + found.group().substring(found.end(group) - found.start()));
              });
    }
    return replaced.substring(label.length());
  }

  /** Adds the value of a variable if it is secret, and the credentials within it. */
  public void addVariable(String name, String value) {
    String bare = value.strip().replaceFirst("^(?:Bearer|Basic|Token) +", "");
    if (isSecret(name, bare) && !TEMPLATE.matcher(bare).matches()) {
      add(bare);
    }
    var _ = replaceEmbedded(name, value, (label, secret) -> add(secret));
  }

  public void addEmbedded(String text) {
    var _ = replaceEmbedded("", text, (name, value) -> add(value));
  }

  /** Adds {@code secret}, also as a URL or XML would be decoded, and returns it. */
  public String add(String secret) {
    String inXml =
        secret
            .replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&quot;", "\"")
            .replace("&amp;", "&");
    mask.add(List.of(secret, inXml), CredentialNames.CONFIGURED);
    try {
      mask.add(
          List.of(URLDecoder.decode(secret.replace("+", "%2B"), StandardCharsets.UTF_8)),
          CredentialNames.CONFIGURED);
    } catch (IllegalArgumentException _) {
      // Its percent signs are literal.
    }
    return secret;
  }

  /** Adds a value that the user has declared secret, whatever it looks like. */
  public void declare(String secret) {
    mask.declare(add(secret));
    addEmbedded(secret);
  }

  /** Returns whether the name of {@code file} suggests that it can contain credentials. */
  public static boolean mayBeIn(Path file) {
    String name = String.valueOf(file.getFileName());
    return (SECRET_FILE.matcher(name).find() || CONFIGURATION_FILE.matcher(name).find())
        && Files.isRegularFile(file)
        && file.toFile().length() <= MAX_FILE_BYTES;
  }

  /** Adds the credentials in a configuration file, or all of a file that is named like one. */
  public void addFile(Path file) {
    try {
      String text = mayBeIn(file) ? Files.readString(file).strip() : "";
      if (SECRET_FILE.matcher(String.valueOf(file.getFileName())).find()
          && !text.isEmpty()
          && !Files.isExecutable(file)) {
        add(text);
      }
      var _ =
          replaceEmbedded(
              "",
              text.replaceAll("(?m)^[ \\t]*#.*|[,}\\]]+(?!\\S)", ""),
              (name, value) -> NO_LITERAL.matcher(value).matches() ? value : add(value));
    } catch (IOException _) {
      // It is not text, or the system cannot read it either.
    }
  }
}
