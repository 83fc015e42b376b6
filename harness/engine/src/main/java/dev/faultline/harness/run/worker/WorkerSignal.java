package dev.faultline.harness.run.worker;

import static java.net.URLDecoder.decode;
import static java.net.URLEncoder.encode;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The lines that a coordinator and its worker exchange, in the order in which they occur. */
public enum WorkerSignal {
  /** From the worker, once: its JVM has started. */
  READY,
  /** To the worker: a variable that options refer to, and its secret value. */
  SECRET,
  /** To the worker: execute the job in the shared directory. */
  RUN,
  /** From the worker: the unmasked and the masked name of a finding. */
  FORMER_NAME,
  /** From the worker: the run has a finding. It waits for {@link #STORE} or {@link #DISCARD}. */
  FOUND,
  STORE,
  DISCARD,
  /** To the worker: abandon the run. */
  CANCEL,

  /** The worker cannot execute another job after this one. */
  RETIRED,
  /** From the worker: its reply is in the shared directory. */
  DONE;

  String line() {
    return "faultline-worker:" + name();
  }

  /** Returns a line for each of {@code pairs}. Unlike the shared files, a pipe stores nothing. */
  Stream<String> lines(Map<String, String> pairs) {
    return pairs.entrySet().stream()
        .map(pair ->
            " %s %s %s"
                .formatted(encode(pair.getKey(), UTF_8), encode(pair.getValue(), UTF_8), line()));
  }

  /** Passes the pair in one of the {@link #lines} to {@code action}. */
  static void readPair(String line, BiConsumer<String, String> action) {
    List<String> words = List.of(line.split(" ", -1)).reversed();
    action.accept(decode(words.get(2), UTF_8), decode(words.get(1), UTF_8));
  }

  /** Returns the signal at the end of {@code line}, which other output may precede. */
  static Optional<WorkerSignal> in(String line) {
    return Arrays.stream(values()).filter(signal -> line.endsWith(signal.line())).findFirst();
  }
}
