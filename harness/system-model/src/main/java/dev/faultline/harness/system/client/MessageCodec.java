package dev.faultline.harness.system.client;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.ObjectOperation;
import dev.faultline.workloads.objects.QueueOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Translates operations to requests, and replies to outcomes.
 *
 * @param customMessages see {@link ClientProgram#customMessages}
 * @param keyPrefix precedes every key in messages, but not in the history
 */
record MessageCodec(
    ProgramWorkload workload, Map<String, CustomMessage> customMessages, String keyPrefix) {

  private static final String VALUE = "value";

  /**
   * A request, and how to read its reply.
   *
   * @param result extracts the value for the history from a successful reply
   * @param ifMissing the value if the key does not exist; null if the operation then fails
   */
  record Exchange(Request request, Function<Reply, Json> result, @Nullable Json ifMissing) {

    /** Returns the outcome of {@code operation}, or throws {@link InvalidReplyException}. */
    Outcome outcome(Operation operation, Reply reply) {
      if (!reply.isError()) {
        return new Outcome.Ok(result.apply(reply), null);
      }
      boolean isMissing = reply.hasCode(ErrorCode.KEY_DOES_NOT_EXIST);
      if (isMissing && ifMissing != null) {
        return new Outcome.Ok(ifMissing, null);
      }
      if (operation instanceof Operation.CompareAndSet
          && (isMissing || reply.hasCode(ErrorCode.PRECONDITION_FAILED))) {
        return new Outcome.Fail(
            new OperationError(OperationError.COMPARE_FAILED, reply.error().message(), true));
      }
      return BlockingClients.errorOutcome(operation, reply.error());
    }
  }

  /** Returns the exchange for one of the {@linkplain ProgramWorkload#operations operations}. */
  Exchange exchange(Operation operation) {
    return switch (operation) {
      case Operation.Read read ->
          workload == ProgramWorkload.REGISTER
              ? query(keyed(read), Reply::integerOrNull, Json.NULL)
              : recoveryProbe(read);
      case Operation.Write write -> update(write, keyed(write).with(VALUE, write.value()));
      case Operation.CompareAndSet cas ->
          update(
              cas,
              keyed(cas).with("from", Json.of(cas.expected())).with("to", Json.of(cas.newValue())));
      case Operation.Transaction transaction -> transaction(transaction.operations());
      case ObjectOperation object -> objectExchange(object);
      case QueueOperation.Enqueue enqueue ->
          update(enqueue, keyed(enqueue).with(VALUE, enqueue.value()));
      case QueueOperation.Dequeue dequeue -> query(keyed(dequeue), Reply::integerOrNull, Json.NULL);
      case QueueOperation.Drain drain -> query(keyed(drain), Reply::integers, Json.array());
      case LogOperation.Send send ->
          new Exchange(
              keyed("send", send.log()).with("msg", Json.of(send.message())),
              reply ->
                  Json.array(LogOperation.sendResult(send, Reply.integer(reply.field("offset")))),
              null);
      case LogOperation.Poll poll -> poll(poll.offsets());
      case NamedOperation.Change change -> customOperation(change);
      case NamedOperation.RuleQuery rule -> ruleQuery(rule);
      case Operation.Other other ->
          throw new IllegalArgumentException("there is no message for " + other.f());
    };
  }

  private Request keyed(Operation operation) {
    return keyed(operation.f(), Objects.requireNonNull(operation.key()));
  }

  private Request keyed(String type, String key) {
    return new Request(type).with("key", Json.of(keyPrefix + key));
  }

  private CustomMessage messageOf(NamedOperation operation) {
    return Objects.requireNonNull(customMessages.get(operation.name()), operation.name());
  }

  private static Exchange update(Operation operation, Request request) {
    return new Exchange(request, _ -> operation.value(), null);
  }

  private static Exchange query(
      Request request, UnaryOperator<Json> convert, @Nullable Json ifMissing) {
    return new Exchange(request, reply -> convert.apply(reply.field(VALUE)), ifMissing);
  }

  /**
   * Expresses the recovery check's read, whose value is ignored, in the workload's own messages.
   */
  private Exchange recoveryProbe(Operation.Read read) {
    Request request =
        workload.operations().contains(Operation.Transaction.class)
            ? transaction(List.of(new MicroOperation.Read(read.key()))).request()
            : keyed(workload == ProgramWorkload.UNIQUE_IDS ? "generate" : "read", read.key());
    return new Exchange(request, _ -> Json.NULL, Json.NULL);
  }

  private Exchange customOperation(NamedOperation.Change change) {
    CustomMessage message = messageOf(change);
    Json.Obj arguments = (Json.Obj) change.value();
    return new Exchange(
        new Request(message.type(), arguments),
        reply -> {
          Map<String, Json> recorded = new LinkedHashMap<>(arguments.members());
          message
              .captures()
              .forEach(
                  (name, field) -> recorded.put(name, Reply.scalar(reply.nonNullField(field))));
          return new Json.Obj(recorded);
        },
        null);
  }

  private Exchange ruleQuery(NamedOperation.RuleQuery rule) {
    Request request = new Request(messageOf(rule).type());
    return rule.expectsList()
        ? query(
            request,
            value -> new Json.Array(Reply.elements(value).stream().map(Reply::scalar).toList()),
            Json.array())
        : query(request, Reply::scalar, Json.NULL);
  }

  private Exchange objectExchange(ObjectOperation operation) {
    Request request = keyed(operation);
    return switch (workload) {
      case SET ->
          operation.isReadOnly()
              ? query(request, Reply::integers, Json.array())
              : update(operation, request.with("element", operation.value()));
      case COUNTER ->
          operation.isReadOnly()
              ? query(
                  request,
                  value -> Json.of(value.equals(Json.NULL) ? 0 : Reply.integer(value)),
                  Json.of(0))
              : update(operation, request.with("delta", operation.value()));
      case BANK ->
          operation.isReadOnly()
              ? query(
                  request,
                  value -> balances(Reply.elements(value, operation.storedIn().size())),
                  null)
              : update(
                  operation,
                  new Request(operation.f(), (Json.Obj) operation.value())
                      .with("key", Json.of(keyPrefix + operation.key())));
      case UNIQUE_IDS -> new Exchange(request, reply -> reply.nonNullField("id"), null);
      case REGISTER, APPEND, WR, LONG_FORK, QUEUE, LOG, RULES ->
          throw new IllegalArgumentException(workload.label() + " has no " + operation.f());
    };
  }

  private static Json balances(List<Json> balances) {
    Map<String, Json> byAccount = new LinkedHashMap<>();
    balances.forEach(
        each -> byAccount.put(Integer.toString(byAccount.size()), Json.of(Reply.integer(each))));
    return new Json.Obj(byAccount);
  }

  private Exchange transaction(List<MicroOperation> steps) {
    return new Exchange(
        new Request("txn")
            .with("txn", new Json.Array(steps.stream().map(this::encodeStep).toList())),
        reply -> {
          List<Json> results = Reply.elements(reply.field("txn"), steps.size());
          return new Json.Array(
              IntStream.range(0, steps.size())
                  .mapToObj(i -> decodeStep(steps.get(i), results.get(i)))
                  .toList());
        },
        null);
  }

  private Json encodeStep(MicroOperation step) {
    List<Json> parts = Reply.elements(step.json());
    return Json.array(parts.getFirst(), Json.of(keyPrefix + step.key()), parts.getLast());
  }

  private Json decodeStep(MicroOperation step, Json result) {
    List<Json> parts = Reply.elements(result, 3);
    Json sent = encodeStep(step);
    if (!parts.subList(0, 2).equals(Reply.elements(sent).subList(0, 2))) {
      throw Reply.mismatch(result, "the result of " + JsonWriter.toString(sent));
    }
    return switch (step) {
      case MicroOperation.Read(String key) ->
          MicroOperation.read(key, Reply.integerOrNull(parts.getLast()));
      case MicroOperation.ReadList(String key) ->
          MicroOperation.read(key, Reply.integers(parts.getLast()));
      case MicroOperation.Append append -> append.json();
      case MicroOperation.Write write -> write.json();
    };
  }

  private Exchange poll(Map<String, Long> offsets) {
    Map<String, Json> requested = new LinkedHashMap<>();
    offsets.forEach((log, offset) -> requested.put(keyPrefix + log, Json.of(offset)));
    return new Exchange(
        new Request("poll").with("offsets", new Json.Obj(requested)),
        reply -> polled(reply, requested.keySet()),
        null);
  }

  private Json polled(Reply reply, Set<String> requestedKeys) {
    SortedMap<String, List<Json>> byLog = new TreeMap<>();
    Reply.members(reply.field("msgs"))
        .forEach((key, messages) -> {
          if (!requestedKeys.contains(key)) {
            throw Reply.mismatch(Json.of(key), "one of the polled keys");
          }
          for (Json pair : Reply.elements(messages)) {
            byLog
                .computeIfAbsent(key.substring(keyPrefix.length()), _ -> new ArrayList<>())
                .add(Reply.integers(new Json.Array(Reply.elements(pair, 2))));
          }
        });
    return Json.array(LogOperation.pollResult(byLog));
  }
}
