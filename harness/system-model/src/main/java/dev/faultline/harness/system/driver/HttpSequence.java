package dev.faultline.harness.system.driver;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The requests of one operation, rule or login, which are sent in order.
 *
 * <p>A variable that is neither an argument nor declared under {@code capture} stands for the JSON
 * member of that name, in the latest response that has one when the variable is first needed.
 *
 * @param results the captured variables that are needed after the last response
 */
record HttpSequence(List<Exchange> exchanges, List<String> results) {

  /** A request, and the variables that its response defines. */
  record Exchange(Request request, Map<String, HttpCapture> captures) {}

  static HttpSequence of(Request request) {
    return new HttpSequence(List.of(new Exchange(request, Map.of())), List.of());
  }

  /**
   * Parses {@code steps}.
   *
   * @param variables the variables that have a value from the start
   * @param valuePointer the location of the value in the last response, unless it is the default
   */
  static HttpSequence parse(
      List<OperationStep> steps,
      List<String> variables,
      Optional<String> valuePointer,
      List<String> results) {
    List<String> defined = new ArrayList<>(variables);
    List<Exchange> exchanges = new ArrayList<>();
    for (OperationStep step : steps) {
      if (!exchanges.isEmpty()) {
        defined.addAll(HttpTemplate.variablesIn(step.text().value()));
      }
      exchanges.add(
          new Exchange(
              HttpDriver.parseRequest(
                  step.text(), defined.stream().distinct().toList(), valuePointer),
              ImmutableMap.copyOf(Maps.transformValues(step.captures(), HttpCapture::parse))));
      step.defineCapturesIn(defined);
    }
    return new HttpSequence(exchanges, results);
  }

  Stream<Request> requests() {
    return exchanges.stream().map(Exchange::request);
  }

  Progress start() {
    return new Progress();
  }

  /** One execution of the sequence. */
  final class Progress {
    private final List<HttpReply> responses = new ArrayList<>();
    private final Map<String, CapturedValue> captured = new LinkedHashMap<>();
    private int index;

    Request request() {
      return exchanges.get(index).request();
    }

    boolean isAtLastRequest() {
      return index == exchanges.size() - 1;
    }

    boolean hasSeveralRequests() {
      return exchanges.size() > 1;
    }

    Map<String, CapturedValue> captured() {
      return Collections.unmodifiableMap(captured);
    }

    /** Returns the values of the sequence's results that have been captured. */
    Map<String, CapturedValue> resultValues() {
      return Maps.filterKeys(captured(), results::contains);
    }

    /**
     * Captures the values of a successful response, and moves on to the next request, if any.
     * Returns the name of a variable that has no value instead, if there is one.
     */
    Optional<String> advance(HttpReply response) {
      responses.add(response);
      for (Map.Entry<String, HttpCapture> capture : exchanges.get(index).captures().entrySet()) {
        Optional<CapturedValue> value = capture.getValue().from(response);
        if (value.isEmpty()) {
          return Optional.of(capture.getKey());
        }
        captured.put(capture.getKey(), value.get());
      }
      for (String name :
          isAtLastRequest() ? results : exchanges.get(index + 1).request().variables()) {
        if (!captured.containsKey(name) && !request().variables().contains(name)) {
          HttpCapture member = HttpCapture.atPointer("/" + name);
          Optional<CapturedValue> value =
              responses.reversed().stream().flatMap(each -> member.from(each).stream()).findFirst();
          if (value.isEmpty()) {
            return Optional.of(name);
          }
          captured.put(name, value.get());
        }
      }
      if (!isAtLastRequest()) {
        index++;
      }
      return Optional.empty();
    }

    /** Names the current request, without its query and body, which may contain a password. */
    String describe() {
      String request = request().method() + " " + request().path().replaceFirst("\\?.*", "");
      return hasSeveralRequests()
          ? "request %s of %s, %s".formatted(index + 1, exchanges.size(), request)
          : request;
    }
  }
}
