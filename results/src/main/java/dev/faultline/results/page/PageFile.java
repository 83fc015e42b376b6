package dev.faultline.results.page;

import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.ResourceText;
import dev.faultline.results.text.SecretMask;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * A self-contained HTML page, made of a template, a stylesheet, scripts and data.
 *
 * @param fallbackText the fallback text that is shown if scripts are blocked, as on many CI servers
 * @param columns the binary data that the scripts access as {@code columns}, in addition to the
 *     JSON data in {@code model}
 */
record PageFile(
    String title, String fallbackText, List<String> scripts, Object model, Columns columns) {

  private static final Pattern PLACEHOLDER = Pattern.compile("@([A-Z]+)@");

  /** Binary data that is too large for JSON. */
  @FunctionalInterface
  interface Columns {

    void writeTo(OutputStream out) throws IOException;
  }

  void writeTo(OutputStream out) throws IOException {
    String template = resource("page.html");
    Matcher placeholder = PLACEHOLDER.matcher(template);
    int written = 0;
    while (placeholder.find()) {
      writeText(template.substring(written, placeholder.start()), out);
      writePlaceholderContent(placeholder.group(1), out);
      written = placeholder.end();
    }
    writeText(template.substring(written), out);
  }

  private void writePlaceholderContent(String placeholder, OutputStream out) throws IOException {
    switch (placeholder) {
      case "TITLE" -> writeText(MarkupWriter.escaped(title), out);
      case "WORDS" -> writeText(MarkupWriter.escaped(fallbackText), out);
      case "STYLE" -> writeText(resource("page.css"), out);
      case "HASH" -> writeText(hash(concatenatedScripts()), out);
      case "SCRIPT" -> writeText(concatenatedScripts(), out);
      case "STORY" ->
          writeCompressed(
              json ->
                  writeText(
                      SecretMask.OUTPUT.maskJson(
                          new String(
                              new JsonMapper().writeValueAsBytes(model), StandardCharsets.UTF_8)),
                      json),
              out);
      case "COLUMNS" -> writeCompressed(columns, out);
      default -> throw new IllegalStateException("page.html has an unknown gap: " + placeholder);
    }
  }

  private static void writeText(String text, OutputStream out) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Writes {@code data} gzipped and in Base64, which cannot contain text that would close the
   * enclosing element.
   */
  private static void writeCompressed(Columns data, OutputStream out) throws IOException {
    OutputStream nonClosing =
        new FilterOutputStream(out) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
          }

          @Override
          public void close() {
            // Keep the page's stream open.
          }
        };
    try (OutputStream zip =
        new BufferedOutputStream(
            new GZIPOutputStream(Base64.getEncoder().wrap(nonClosing)), 1 << 16)) {
      data.writeTo(zip);
    }
  }

  private String concatenatedScripts() {
    return scripts.stream().map(PageFile::resource).collect(Collectors.joining());
  }

  /** Returns the Content Security Policy hash that allows only this script to run. */
  private static String hash(String script) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(script.getBytes(StandardCharsets.UTF_8));
      return "sha256-" + Base64.getEncoder().encodeToString(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static String resource(String name) {
    return ResourceText.read(PageFile.class, name);
  }
}
