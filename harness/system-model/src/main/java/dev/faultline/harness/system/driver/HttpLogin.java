package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
          for (String variable : HttpTemplate.variablesIn(header.source())) {
            if (steps.isEmpty()
                && name.equalsIgnoreCase("Authorization")
                && !operationVariables.contains(variable)) {
              throw header.error(
                  "nothing defines {%s}; write {env:NAME} for an environment variable, or add the request that returns it to 'http', for example  login: POST /login"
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

  /**
   * Returns whether the response to {@code request} means that the client has to log in again. A
   * redirect to the login page does, unless {@code expired} says which redirects with that status
   * do.
   */
  boolean isRequiredBy(HttpReply response, URI request) {
    if (expired.hasStatus(response.statusCode())) {
      return expired.contains(response);
    }
    Optional<String> target =
        response.redirectLocation().flatMap(location -> resolvePath(request, location));
    // An API with a single path, such as /graphql, may send any request on to its leader.
    boolean isForwarded =
        HttpOutcomeMapper.isMethodPreservingRedirect(response.statusCode())
            && target.equals(Optional.of(barePath(request.getRawPath())));
    return !isForwarded && target.filter(this::isLoginPath).isPresent();
  }

  private boolean isLoginPath(String path) {
    return requests
        .requests()
        .map(request -> Pattern.quote(barePath(request.path())))
        .map(quoted ->
            HttpTemplate.VARIABLE
                .matcher(quoted)
                .replaceAll(Matcher.quoteReplacement("\\E[^/]+\\Q")))
        .anyMatch(path::matches);
  }

  private static Optional<String> resolvePath(URI request, String location) {
    try {
      // Servers often leave the query unescaped.
      String withoutQuery = location.replaceFirst("[?#].*", "");
      URI target = withoutQuery.isEmpty() ? request : request.resolve(withoutQuery);
      return Optional.ofNullable(target.getRawPath()).map(HttpLogin::barePath);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Removes the query, parameters such as {@code ;jsessionid=1}, and a trailing slash. */
  private static String barePath(String path) {
    return path.replaceFirst("/?(?:[?;].*)?$", "");
  }
}
