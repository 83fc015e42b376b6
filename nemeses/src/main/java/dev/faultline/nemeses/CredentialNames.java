package dev.faultline.nemeses;

import java.util.regex.Pattern;

/** The names by which variables, headers, fields and parameters are recognized as credentials. */
public final class CredentialNames {
  /** A regular expression for the end of the name of a credential that is configured. */
  public static final String CONFIGURED =
      "(?i:(?:pass(?:w(?:or)?d|phrase)|(?<=[_.-]|require)pass|(?<=[_;&?])pwd|secret|token|credential|authorization|cookie"
          + "|(?:api|access|private|secret|signing|encryption|master)[_-]?key(?:_base)?)s?)";

  /** Like {@link #CONFIGURED}, but also for the sessions that a server issues. */
  public static final String IN_TRAFFIC = "(?:" + CONFIGURED + "|(?i:sess(?:ion)?(?:_?id)?s?))";

  private static final Pattern CERTAIN = Pattern.compile(CONFIGURED + "$");
  private static final Pattern POSSIBLE =
      Pattern.compile(IN_TRAFFIC + "|(?i:auth|(?<!idempotency[_-]?)key|salt|signature)");

  private CredentialNames() {}

  /** Returns true for {@code DB_PASSWORD}, but not for {@code DB_PASSWORD_FILE}. */
  public static boolean isCredential(String name) {
    return CERTAIN.matcher(name).find();
  }

  /** Also returns true for names that only suggest a credential, such as {@code STRIPE_KEY}. */
  public static boolean mayBeCredential(String name) {
    return POSSIBLE.matcher(name).find();
  }
}
