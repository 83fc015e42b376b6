package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How each client logs in.
 *
 * @param requests the requests, whose results all later requests of the client can use
 * @param expired the responses that mean that the client has to log in again
 */
record HttpLogin(HttpSequence requests, HttpStatuses expired) {
  static final String LOGIN_KEY = "login";
  static final String EXPIRED_KEY = "expired";

  private static final int UNAUTHORIZED = 401;

  /** The redirects with which a login form responds. */
  private static final HttpStatuses FORM_REDIRECTS = HttpStatuses.of(302, 303);

  /**
   * Reads the login of an {@code http} section; null if it has none.
   *
   * @param operationVariables the variables that operations define. Any other variable in a header
   *     comes from the login
   */
  static @Nullable HttpLogin read(YamlNode.Mapping http, List<String> operationVariables) {
    List<OperationStep> steps = OperationStep.readAll(http, LOGIN_KEY);
    Set<String> results = OperationStep.capturedVariables(steps, List.of());
    List<String> taken = new ArrayList<>(operationVariables);
    steps.forEach(step -> step.defineCapturesIn(taken));
    http.childMapping("headers", List.of())
        .texts()
        .forEach((name, header) -> {
          for (String variable : HttpTemplate.variablesIn(header.value())) {
            if (steps.isEmpty()
                && name.equalsIgnoreCase("Authorization")
                && !operationVariables.contains(variable)) {
              throw header.error(
                  "nothing defines {%s}; add the request that returns it to 'http', for example  login: POST /login"
                      .formatted(variable));
            }
            results.add(variable);
          }
        });
    operationVariables.forEach(results::remove);
    Optional<YamlNode> expired = http.value(EXPIRED_KEY);
    if (steps.isEmpty()) {
      if (expired.isPresent()) {
        throw expired.get().error("'expired' requires 'login'");
      }
      return null;
    }
    return new HttpLogin(
        HttpSequence.parse(steps, List.of(), Optional.empty(), List.copyOf(results)),
        expired.isPresent()
            ? HttpStatuses.parse(http.list(EXPIRED_KEY))
            : HttpStatuses.of(UNAUTHORIZED));
  }

  /** Returns the variables that {@code login} defines; none if it is null. */
  static List<String> variablesOf(@Nullable HttpLogin login) {
    return login == null ? List.of() : login.requests.results();
  }

  static boolean isSuccess(HttpReply response) {
    return response.statusCode() / 100 == 2 || FORM_REDIRECTS.contains(response);
  }
}
