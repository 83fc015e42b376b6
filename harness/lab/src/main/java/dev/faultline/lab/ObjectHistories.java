package dev.faultline.lab;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.lab.SimulatedObject.Request;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * Generates histories of a {@link SimulatedObject} that are linearizable by construction, or
 * contain exactly one wrong response.
 *
 * <p>Each process repeatedly invokes an operation, which takes effect at a random time and
 * completes at a later one. An operation whose response is lost takes effect later or never, and
 * its client continues under a new process number. The same settings and seed produce the same
 * history.
 */
final class ObjectHistories {

  /**
   * The parameters of a generated history.
   *
   * @param object creates the object in its initial state
   * @param infoFraction the fraction of operations whose response is lost, from 0 to 1
   * @param violationAt the position in the history, from 0 to 1, after which one response is made
   *     wrong; negative for none
   */
  record Settings(
      Supplier<SimulatedObject> object,
      int operations,
      int processes,
      double infoFraction,
      double violationAt,
      long seed) {}

  private static final OperationError TIMEOUT_ERROR =
      new OperationError("timeout", "no answer", false);
  private static final OperationError PRECONDITION_ERROR =
      new OperationError("precondition", "another value was there", true);
  private static final int MEAN_STEP_INTERVAL_NANOS = 50_000;

  /** An operation in flight. */
  private static final class Pending {
    final Event invocation;
    final Request request;
    boolean hasTakenEffect;

    /** The response, or null if the operation failed. */
    @Nullable Json response;

    Pending(Event invocation, Request request) {
      this.invocation = invocation;
      this.request = request;
    }

    void takeEffect() {
      hasTakenEffect = true;
      response = request.effect().get();
    }
  }

  /** A client. It gets a new process number whenever one of its responses is lost. */
  private static final class Client {
    int process;
    long nextStepNanos;
    @Nullable Pending pending;
  }

  private final Settings settings;
  private final Consumer<Event> sink;
  private final SplittableRandom random;
  private final SimulatedObject object;
  private final Queue<Client> clients =
      new PriorityQueue<>(Comparator.comparingLong(client -> client.nextStepNanos));

  /** Operations that timed out and may still take effect. */
  private final List<Pending> lost = new ArrayList<>();

  private int invokedCount;
  private boolean hasViolation;

  private ObjectHistories(Settings settings, Consumer<Event> sink) {
    this.settings = settings;
    this.sink = sink;
    this.random = new SplittableRandom(settings.seed());
    this.object = settings.object().get();
  }

  static History generate(Settings settings) {
    HistoryBuilder builder = new HistoryBuilder();
    new ObjectHistories(settings, builder::append).emitAllEvents();
    return builder.build();
  }

  /**
   * Streams a generated history of any length to {@code file}, gzipped if its name ends with {@code
   * .gz}.
   *
   * @return the number of events
   * @throws IOException if the file cannot be written
   */
  static int write(Settings settings, Path file) throws IOException {
    return write(settings, file, Files.newOutputStream(file));
  }

  /** Like {@link #write(Settings, Path)}, for a file that is open as {@code bytes}. */
  static int write(Settings settings, Path file, OutputStream bytes) throws IOException {
    int[] count = {0};
    StringBuilder line = new StringBuilder();
    OutputStream stream = file.toString().endsWith(".gz") ? new GZIPOutputStream(bytes) : bytes;
    try (Writer out = new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8))) {
      Consumer<Event> writer =
          event -> {
            line.setLength(0);
            HistoryLines.append(line, count[0]++, event);
            Uncheck.run(() -> out.append(line));
          };
      new ObjectHistories(settings, writer).emitAllEvents();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return count[0];
  }

  private void emitAllEvents() {
    for (int i = 0; i < settings.processes(); i++) {
      Client client = new Client();
      client.process = i;
      client.nextStepNanos = random.nextInt(MEAN_STEP_INTERVAL_NANOS);
      clients.add(client);
    }
    while (!clients.isEmpty()) {
      Client client = clients.remove();
      if (client.pending != null) {
        advance(client, client.pending);
      } else if (invokedCount < settings.operations()) {
        client.pending = invokeNextOperation(client);
      } else {
        continue; // This client is finished.
      }
      client.nextStepNanos += 1 + random.nextInt(2 * MEAN_STEP_INTERVAL_NANOS);
      clients.add(client);
      if (!lost.isEmpty() && random.nextInt(20) == 0) {
        Pending late = lost.remove(random.nextInt(lost.size()));
        if (random.nextBoolean()) {
          late.takeEffect();
        }
      }
    }
  }

  private Pending invokeNextOperation(Client client) {
    invokedCount++;
    Request request = object.next(random);
    Event event = Event.invoke(client.process, request.f(), request.key(), request.argument());
    sink.accept(event.at(client.nextStepNanos));
    return new Pending(event, request);
  }

  /** Performs the operation's next step: it takes effect, times out or completes. */
  private void advance(Client client, Pending current) {
    if (current.hasTakenEffect) {
      sink.accept(complete(current).at(client.nextStepNanos));
      client.pending = null;
    } else if (random.nextDouble() < settings.infoFraction() && object.mayBeLost(current.request)) {
      sink.accept(current.invocation.info(TIMEOUT_ERROR).at(client.nextStepNanos));
      lost.add(current);
      client.process += settings.processes();
      client.pending = null;
    } else {
      current.takeEffect();
    }
  }

  /** Returns the completion event, with a wrong response if the history's one violation is due. */
  private Event complete(Pending operation) {
    Json response = operation.response;
    if (response == null) {
      return operation.invocation.fail(PRECONDITION_ERROR);
    }
    boolean keepsResponse =
        hasViolation
            || settings.violationAt() < 0
            || invokedCount < settings.violationAt() * settings.operations();
    Json recorded = keepsResponse ? response : object.invalidResponse(operation.request, response);
    hasViolation |= !recorded.equals(response);
    return operation.invocation.ok(recorded);
  }
}
