package dev.faultline.harness.scenario;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.ComposeSecrets;
import dev.faultline.harness.compose.Service;
import dev.faultline.nemeses.CredentialNames;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the secrets in a system's files and environment for a {@link SecretMask}. */
final class SystemSecrets {
  /**
   * A credential in a query, a connection string, JSON, SQL or a command line. One group has its
   * value.
   */
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?:"
              + CredentialNames.CONFIGURED
              + "(?:\"? *[:=] *(?:Bearer |Basic )?| (?='))|(?<!\\S)--[\\w.-]*"
              + CredentialNames.CONFIGURED
              + " +(?!-))(?:\"([^\"]*)\"|'([^']*)'|([^\\s&;\"']+))");

  /** Values that only refer to a secret or switch one on: templates, paths and flags. */
  private static final Pattern NO_SECRET =
      Pattern.compile(
          ".{0,3}|(?i:true|false|none|null)|.*\\{[\\w.-]+}.*|\\$[A-Z_]+|\\.{0,2}/[a-z\\d_./-]*");

  private static final Pattern GENERATED_VALUE =
      Pattern.compile("(?=.*\\d)(?=.*[a-zA-Z])[\\w+/=:.-]{16,}");
  private static final Pattern PUBLIC_NAME =
      Pattern.compile(
          "(?i)cache|public|author(?!iz)|(?:id|file|path|dir|url|uri|sock|host|image|version)$");

  private final Set<String> values = new LinkedHashSet<>();

  private SystemSecrets() {}

  /** Adds the credentials among the host's variables, which nodes and commands may inherit. */
  static void maskEnvironment(Map<String, String> environment, SecretMask mask) {
    SystemSecrets secrets = new SystemSecrets();
    environment.forEach(secrets::addVariable);
    if (!secrets.values.isEmpty()) {
      secrets.addTo(mask);
    }
  }

  /**
   * Adds the secrets of a system file, or of a Compose file with the variables in {@code
   * arguments}.
   */
  static void maskFile(
      SystemChoice system, YamlNode content, List<String> arguments, SecretMask mask)
      throws IOException {
    SystemSecrets secrets = new SystemSecrets();
    system.file().ifPresent(file -> mask.exempt(file.toAbsolutePath().toString()));
    if (system instanceof SystemChoice.Composed(ComposeFile compose)) {
      ComposeSecrets inputs = ComposeSecrets.read(compose.path(), content, arguments);
      inputs.variables().forEach(secrets::addVariable);
      for (String secret : inputs.contents()) {
        secrets.values.add(secret.strip());
        secrets.addEmbedded(secret);
      }
      mask.exempt(compose.name());
      for (Service service : compose.services().values()) {
        mask.exempt(service.name());
        mask.exempt(service.image().reference());
        service.launch().environment().forEach(secrets::addVariable);
        secrets.addEmbedded(String.join(" ", service.launch().words()));
        service.files().forEach(file -> secrets.addEmbedded(file.content()));
      }
      secrets.addSettings("", compose.settings(), mask);
    } else {
      secrets.addSettings("", content, mask);
    }
    secrets.addTo(mask);
  }

  private void addTo(SecretMask mask) {
    mask.exempt(Path.of("").toAbsolutePath().toString());
    mask.add(values, CredentialNames.CONFIGURED);
  }

  private void addSettings(String key, YamlNode node, SecretMask mask) {
    switch (node) {
      case YamlNode.Text text -> {
        if (key.equals("name")) {
          mask.exempt(text.value());
        }
        addVariable(key, text.value());
      }
      case YamlNode.Items list -> {
        list.items().forEach(item -> addSettings("", item, mask));
        addEmbedded(
            list.items().stream()
                .map(item -> item instanceof YamlNode.Text text ? text.value() : "")
                .collect(Collectors.joining(" ")));
      }
      case YamlNode.Mapping mapping ->
          mapping
              .entries()
              .forEach((name, entry) -> {
                mask.exempt(name);
                if (!name.equals("capture")) { // It says where a token is, not what it is.
                  addSettings(name, entry.value(), mask);
                }
              });
    }
  }

  private void addVariable(String name, String value) {
    if (CredentialNames.isCredential(name)
        || (CredentialNames.mayBeCredential(name)
            && !PUBLIC_NAME.matcher(name).find()
            && GENERATED_VALUE.matcher(value).matches())) {
      add(value.strip().replaceFirst("^(?:Bearer|Basic|Token) +", ""));
    }
    addEmbedded(value);
  }

  private void addEmbedded(String text) {
    SecretMask.URL_PASSWORD.matcher(text).results().forEach(url -> addEncoded(url.group(1)));
    ASSIGNMENT
        .matcher(text)
        .results()
        .flatMap(found -> Stream.of(found.group(1), found.group(2), found.group(3)))
        .filter(Objects::nonNull)
        .forEach(this::addEncoded);
  }

  private void addEncoded(String value) {
    add(value);
    try {
      add(URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException unused) {
      // Its percent signs are literal.
    }
  }

  private void add(String value) {
    if (!NO_SECRET.matcher(value).matches()) {
      values.add(value);
    }
  }
}
