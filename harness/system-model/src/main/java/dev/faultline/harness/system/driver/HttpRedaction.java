package dev.faultline.harness.system.driver;

import com.google.common.base.Splitter;
import dev.faultline.nemeses.CredentialNames;
import java.util.Map;
import java.util.regex.Pattern;

/** Removes credentials from error messages, which may quote a response that echoes the request. */
final class HttpRedaction {

  /** Shorter values are no credentials, and would match unrelated parts of a message. */
  private static final int MIN_SECRET_LENGTH = 6;

  /** An authentication scheme such as {@code Bearer}, or the name of a cookie. */
  private static final Pattern LABEL = Pattern.compile("^[\\w.-]+(?: +|=(?=[^=]))");

  private HttpRedaction() {}

  /** Replaces {@code secret}, also in its URL and JSON encodings, with {@code name} in braces. */
  static String redact(String message, String name, String secret) {
    if (secret.length() < MIN_SECRET_LENGTH) {
      return message;
    }
    String placeholder = "{" + name + "}";
    return message
        .replace(secret, placeholder)
        .replace(HttpTemplate.percentEncode(secret), placeholder)
        .replace(secret.replace("/", "\\/"), placeholder);
  }

  /** Replaces the fixed values of those {@code headers} whose names suggest a credential. */
  static String redactHeaders(String message, Map<String, String> headers) {
    String redacted = message;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      if (CredentialNames.mayBeCredential(header.getKey())) {
        for (String part : Splitter.on(';').trimResults().split(header.getValue())) {
          redacted = redact(redacted, header.getKey(), part);
          redacted = redact(redacted, header.getKey(), LABEL.matcher(part).replaceFirst(""));
        }
      }
    }
    return redacted;
  }
}
