package dev.faultline.harness.scenario;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.ComposeSecrets;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.ServiceMount;
import dev.faultline.harness.secrets.Credentials;
import dev.faultline.nemeses.CredentialNames;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Collects the secrets in a system's files and environment for a {@link SecretMask}. */
final class SystemSecrets {
  /** Settings that name something, and so are public even if a test's password is the same. */
  private static final Pattern NAMING_SETTING =
      Pattern.compile("(?i)(?:name|program|image|user|_db|database)=[\\w./-]+(?::[\\w.-]+)?$");

  private static final Pattern PATH = Pattern.compile("[\\w./-]+");

  private final Credentials credentials;
  private final Path directory;

  private SystemSecrets(SecretMask mask, Path directory) {
    this.credentials = new Credentials(mask);
    this.directory = directory;
  }

  /** Adds the credentials among the host's variables, which nodes and commands may inherit. */
  static void maskEnvironment(Map<String, String> environment, SecretMask mask) {
    mask.exempt(Path.of("").toAbsolutePath().toString());
    environment.forEach(new Credentials(mask)::addVariable);
  }

  /**
   * Adds the secrets of a system file, or of a Compose file with the variables in {@code
   * arguments}.
   */
  static void maskFile(
      SystemChoice system, YamlNode content, List<String> arguments, SecretMask mask)
      throws IOException {
    Path path = system.file().orElseThrow().toAbsolutePath();
    mask.exempt(path.toString());
    mask.add(List.of(), CredentialNames.CONFIGURED); // Activates it for the passwords of URLs.
    SystemSecrets secrets = new SystemSecrets(mask, path.resolveSibling(""));
    Credentials credentials = secrets.credentials;
    if (system instanceof SystemChoice.Composed(ComposeFile compose)) {
      ComposeSecrets inputs = ComposeSecrets.read(compose.path(), content, arguments);
      inputs.variables().forEach(credentials::addVariable);
      inputs.contents().forEach(secret -> credentials.declare(secret.strip()));
      mask.exempt(compose.name());
      for (Service service : compose.services().values()) {
        mask.exempt(service.name());
        mask.exempt(service.image().reference());
        service.launch().environment().forEach(secrets::addVariable);
        credentials.addEmbedded(String.join(" ", service.launch().words()));
        service.files().forEach(file -> credentials.addEmbedded(file.content()));
        service.mounts().stream()
            .filter(ServiceMount::isHostData)
            .map(mount -> Path.of(mount.source()))
            .forEach(source -> {
              credentials.addFile(source);
              ProgramFiles.find(source, Credentials::mayBeIn).forEach(credentials::addFile);
            });
      }
    }
    system.settings().forEach(settings -> secrets.addSettings("", settings, mask));
  }

  /** Adds the credentials in the files that {@code arguments} name. */
  static void maskNamedFiles(List<String> arguments, SecretMask mask) {
    arguments.forEach(new SystemSecrets(mask, Path.of(""))::addNamedFiles);
  }

  private void addSettings(String key, YamlNode node, SecretMask mask) {
    switch (node) {
      case YamlNode.Text text -> {
        if (key.equals("name")) {
          mask.exempt(text.value());
        }
        SecretReferences.declare(text);
        addVariable(key, text.source());
        addNamedFiles(text.value());
      }
      case YamlNode.Items list -> {
        list.items().forEach(item -> addSettings("", item, mask));
        credentials.addEmbedded(
            list.items().stream()
                .map(item -> item instanceof YamlNode.Text text ? text.source() : "")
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
    if (NAMING_SETTING.matcher(name + "=" + value).find()
        && !value.contains("=")
        && Credentials.replaceEmbedded(name, value, (_, secret) -> "").equals(value)) {
      credentials.mask().exempt(value);
    }
    credentials.addVariable(name, value);
  }

  private void addNamedFiles(String text) {
    PATH.matcher(text.replace("{here}/", ""))
        .results()
        .forEach(name -> credentials.addFile(directory.resolve(name.group())));
  }
}
