package dev.faultline.harness;

import com.google.common.base.Strings;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * References of the form {@code {env:NAME}} in a system file. Each declares a secret.
 *
 * <p>They are resolved as a file is read, so every setting accepts them. A setting that also has
 * other variables parses its {@linkplain YamlNode.Text#source source} instead, and expands the
 * references along with those variables, so that no value is ever parsed.
 */
public final class EnvironmentReferences {
  /** After a dollar sign or a brace, it belongs to another language, such as Log4j's. */
  public static final Pattern REFERENCE = Pattern.compile("(?<![${])\\{env:\\w+}");

  private EnvironmentReferences() {}

  /** Returns {@code file} with the references in all its values expanded. */
  public static YamlNode resolve(YamlNode file) {
    return file.mapTexts(
        text -> new YamlNode.Text(text.location(), expand(text.source()), text.source()));
  }

  /** Expands references. One without a value remains, because only a run needs it. */
  public static String expand(String text) {
    return REFERENCE
        .matcher(text)
        .replaceAll(found -> {
          String value = System.getenv(text.substring(found.start() + 5, found.end() - 1));
          return Strings.isNullOrEmpty(value) ? "$0" : Matcher.quoteReplacement(value);
        });
  }
}
