package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.GenerateId;
import dev.faultline.workloads.objects.ListOperation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The requests with which an HTTP store changes lists and counters atomically.
 *
 * @param requests the requests that the system file has, by their key in it
 */
record HttpObjects(Map<String, HttpSequence> requests) {
  static final String APPEND = "append";
  static final String READ_LIST = "read-list";
  static final String INCREMENT = "increment";

  /** The variable in which {@code increment} may capture the counter's new value. */
  static final String SUM_VARIABLE = "sum";

  /** The variable with which {@code read-list} may give the list's place in its response. */
  private static final String LIST_VARIABLE = "list";

  /** A body that has only numbers, in a JSON array or as text. */
  private static final Pattern BARE_LIST = Pattern.compile("\\s*+\\[?[\\d\\s,\"-]*+]?\\s*");

  private static final Pattern ARRAY_WITH_NUMBER = Pattern.compile("\\[[^\\[\\]\\d]*+\\d");
  private static final Pattern POINTER_INTO_ARRAY = Pattern.compile("/\\d+(?:/.*)?");

  static final HttpObjects NONE = new HttpObjects(Map.of());

  /** Reads these requests from the {@code http} section of a system file. */
  static HttpObjects read(YamlNode.Mapping http, List<String> loginVariables) {
    Map<String, HttpSequence> requests = new LinkedHashMap<>();
    for (String key : List.of(APPEND, READ_LIST, INCREMENT)) {
      List<OperationStep> steps = OperationStep.readAll(http, key);
      if (!steps.isEmpty()) {
        List<String> variables =
            new ArrayList<>(key.equals(READ_LIST) ? List.of("key") : List.of("key", "value"));
        validate(http, key, steps, variables);
        variables.addAll(loginVariables);
        requests.put(
            key,
            HttpSequence.parse(
                steps,
                variables,
                Optional.ofNullable(steps.getFirst().captures().get(LIST_VARIABLE))
                    .map(YamlNode.Text::value),
                List.copyOf(steps.getFirst().captures().keySet())));
      }
    }
    return new HttpObjects(requests);
  }

  private static void validate(
      YamlNode.Mapping http, String key, List<OperationStep> steps, List<String> variables) {
    YamlNode.Text request = steps.getLast().text();
    if (steps.size() > 1) {
      throw request.error("'" + key + "' must be a single request");
    }
    String required = key.equals(READ_LIST) ? APPEND : "read";
    if (OperationStep.readAll(http, required).isEmpty()) {
      throw request.error("'%s' requires '%s'".formatted(key, required));
    }
    List<YamlNode.Text> sent =
        new ArrayList<>(http.childMapping("headers", List.of()).texts().values());
    sent.add(request);
    for (String variable : variables) {
      if (sent.stream().noneMatch(text -> text.value().contains("{" + variable + "}"))) {
        throw request.error("'%s' must contain {%s}".formatted(key, variable));
      }
    }
    steps
        .getFirst()
        .captures()
        .forEach((name, source) -> {
          if (key.equals(READ_LIST) && name.equals(LIST_VARIABLE)) {
            if (!source.value().startsWith("/")) {
              throw source.error("'list' must be a JSON pointer, such as /items");
            }
          } else if (!key.equals(INCREMENT) || !name.equals(SUM_VARIABLE)) {
            throw source.error(
                "nothing uses '"
                    + name
                    + "'; 'increment' can capture only 'sum', and 'read-list' only 'list'");
          }
        });
  }

  /** Returns the operations that these requests make possible. */
  List<Class<? extends Operation>> operations() {
    List<Class<? extends Operation>> supported = new ArrayList<>();
    if (requests.containsKey(APPEND)) {
      supported.add(ListOperation.class);
    }
    HttpSequence increment = requests.get(INCREMENT);
    if (increment != null) {
      supported.add(CounterOperation.class);
      if (increment.results().contains(SUM_VARIABLE)) {
        supported.add(GenerateId.class);
      }
    }
    return supported;
  }

  /** Returns the request for {@code operation}, given the store's ordinary {@code read}. */
  HttpSequence sequence(StoredOperation operation, HttpSequence read) {
    boolean isList = operation instanceof ListOperation;
    if (operation.isReadOnly()) {
      return isList ? requests.getOrDefault(READ_LIST, read) : read;
    }
    return Objects.requireNonNull(requests.get(isList ? APPEND : INCREMENT), operation.f());
  }

  /**
   * Returns the mapper for a response that should contain a list, given the mapper of {@code read}.
   * The latter's pointer may not fit a response with a list, so finding nothing there does not
   * always show that the list is empty.
   *
   * @param hasReadNumber whether an earlier read has shown that the pointer is right
   */
  HttpOutcomeMapper listMapper(HttpOutcomeMapper read, HttpReply response, boolean hasReadNumber) {
    HttpSequence readList = requests.get(READ_LIST);
    Optional<String> pointer =
        readList == null ? Optional.empty() : readList.exchanges().getFirst().request().value();
    if (pointer.isPresent()) {
      return read.withValuePointer(pointer.get());
    }
    if (BARE_LIST.matcher(response.body()).matches()
        && !POINTER_INTO_ARRAY.matcher(read.valuePointer()).matches()) {
      return read.withValuePointer("");
    }
    boolean trustsPointer =
        readList == null && hasReadNumber && !ARRAY_WITH_NUMBER.matcher(response.body()).find();
    return trustsPointer || response.body().strip().equals("{}") ? read : read.requiringValue();
  }
}
