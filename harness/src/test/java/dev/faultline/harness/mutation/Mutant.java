package dev.faultline.harness.mutation;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.EtcdCall;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** One change to etcd's answers, and the condition under which it happens. Thread-safe. */
public final class Mutant {

  private static final String ANY_ERROR = "etcdserver:";
  private static final int MAX_PERIOD = 10;

  private final Rpc rpc;
  private final Change change;
  private final List<FieldDescriptor> requiredOptions;
  private final int period;
  private final AtomicInteger opportunities = new AtomicInteger();

  private Mutant(Rpc rpc, Change change, List<FieldDescriptor> requiredOptions, int period) {
    this.rpc = rpc;
    this.change = change;
    this.requiredOptions = requiredOptions;
    this.period = period;
  }

  /**
   * Returns the mutant of a seed. One in ten is a {@link ServerBug}, and about as many affect only
   * large answers. Of the others, about 60% change a field, 20% an error and 20% a watch event.
   * About 15% do so only if one or two request options are set, and 15% only every nth time.
   */
  public static Mutant of(long seed) {
    RandomGenerator bugs = new SplittableRandom(~seed);
    if (bugs.nextInt(10) == 0) {
      ServerBug bug = pick(bugs, List.of(ServerBug.values()));
      return new Mutant(bug.rpc(), bug, List.of(), 1);
    }
    RandomGenerator random = new SplittableRandom(seed);
    if (random.nextInt(8) == 0) {
      return ofLargeAnswers(random);
    }
    int kind = random.nextInt(5);
    int condition = random.nextInt(100);
    boolean needsOption = condition < 15;
    int period = condition >= 85 ? random.nextInt(2, MAX_PERIOD + 1) : 1;
    while (true) {
      Rpc rpc = kind == 0 ? Rpc.WATCH : pickRpc(random);
      List<FieldDescriptor> shuffled = new ArrayList<>(options(rpc));
      Collections.shuffle(shuffled, random);
      // Some options of a put exclude each other.
      int count = condition < 5 && !rpc.name().equals("KV/Put") ? 2 : 1;
      List<FieldDescriptor> required = shuffled.stream().limit(needsOption ? count : 0).toList();
      Change change =
          switch (kind) {
            case 0 -> pickEventChange(random);
            case 1 -> pickErrorChange(random, rpc, needsOption);
            default -> pick(random, fieldChanges(rpc, name -> !name.startsWith("events")));
          };
      if (!(change instanceof FieldChange field && field.isEquivalent(required))) {
        return new Mutant(rpc, change, required, period);
      }
    }
  }

  private static Mutant ofLargeAnswers(RandomGenerator random) {
    List<Mutant> all =
        new ArrayList<>(List.of(new Mutant(Rpc.WATCH, new Change.NoFragments(), List.of(), 1)));
    for (Rpc rpc : Rpc.ALL) {
      fieldChanges(rpc, name -> true).stream()
          .map(change -> change.path().getLast().getName())
          .distinct()
          .filter(Limit.HIGHEST::containsKey)
          .forEach(name -> all.add(new Mutant(rpc, Limit.random(name, random), List.of(), 1)));
    }
    return pick(random, all);
  }

  /** Weights methods by the square root of their number of changes, or Txn would get most cases. */
  private static Rpc pickRpc(RandomGenerator random) {
    List<Rpc> weighted = new ArrayList<>();
    for (Rpc rpc : Rpc.ALL) {
      weighted.addAll(
          Collections.nCopies((int) Math.sqrt(fieldChanges(rpc, name -> true).size()), rpc));
    }
    return pick(random, weighted);
  }

  private static Change pickEventChange(RandomGenerator random) {
    boolean whole = random.nextBoolean();
    return pick(
        random,
        fieldChanges(
            Rpc.WATCH, name -> whole ? name.equals("events") : name.startsWith("events.")));
  }

  private static Change pickErrorChange(RandomGenerator random, Rpc rpc, boolean needsOption) {
    if (rpc.errors().isEmpty() || random.nextInt(8) == 0) {
      return new Change.SuccessToError();
    }
    // An option can rule out a particular error, but not all of them.
    return new Change.ErrorChange(
        needsOption ? ANY_ERROR : pick(random, rpc.errors()),
        pick(random, List.of(Change.ErrorEdit.values())));
  }

  private static List<FieldChange> fieldChanges(Rpc rpc, Predicate<String> name) {
    return FieldChange.all(rpc.response().getDescriptorForType()).stream()
        .filter(change -> name.test(change.name()))
        .toList();
  }

  private static List<FieldDescriptor> options(Rpc rpc) {
    return rpc.options().getDescriptorForType().getFields().stream()
        .filter(field -> !field.getName().equals("key"))
        .toList();
  }

  private static <T> T pick(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns how many answers have been altered so far. */
  public int alteredAnswers() {
    return opportunities.get() / period;
  }

  @Override
  public String toString() {
    return rpc.name()
        + " "
        + change.describe()
        + (requiredOptions.isEmpty()
            ? ""
            : " with " + requiredOptions.stream().map(FieldDescriptor::getName).toList())
        + (period == 1 ? "" : " once in " + period);
  }

  GrpcProxy.Filter filter(String method) {
    if (!method.equals("etcdserverpb." + rpc.name())) {
      return new GrpcProxy.Filter() {};
    }
    return change instanceof ServerBug bug
        ? bug.filter(opportunities::incrementAndGet)
        : new Call();
  }

  static Message parse(Message type, byte[] bytes) {
    try {
      return type.getParserForType().parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Call implements GrpcProxy.Filter {
    private final Queue<Message> unanswered = new ArrayDeque<>();
    private final Map<Long, Message> watches = new HashMap<>();
    private final Message.Builder fragments = EtcdCall.WATCH.emptyResponse().toBuilder();

    @Override
    public synchronized byte[] request(byte[] request) {
      if (!rpc.equals(Rpc.WATCH)) {
        unanswered.add(parse(rpc.options(), request));
      } else if (parse(WatchRequest.getDefaultInstance(), request) instanceof WatchRequest watch
          && watch.hasCreateRequest()) {
        unanswered.add(watch.getCreateRequest());
      }
      return request;
    }

    @Override
    public synchronized GrpcProxy.Reply response(byte[] bytes, Channel upstream) {
      Message response = parse(rpc.response(), bytes);
      Message request = requestOf(response);
      if (change instanceof FieldChange field) {
        Message changed = field.apply(response);
        if (!changed.equals(response) && triggers(request)) {
          // Without its events, a response would look like a progress notification.
          boolean dropped =
              field.name().equals("events") && ((WatchResponse) changed).getEventsCount() == 0;
          return new GrpcProxy.Reply(dropped ? List.of() : List.of(changed.toByteArray()), null);
        }
      } else if (change instanceof Limit limit) {
        Message changed = limit.apply(response);
        if (!changed.equals(response) && triggers(request)) {
          return new GrpcProxy.Reply(List.of(changed.toByteArray()), null);
        }
      } else if (change instanceof Change.NoFragments) {
        return new GrpcProxy.Reply(joinFragments(bytes, request), null);
      } else if (change instanceof Change.SuccessToError && triggers(request)) {
        return new GrpcProxy.Reply(List.of(), Status.INTERNAL.withDescription("internal error"));
      }
      return GrpcProxy.Filter.super.response(bytes, upstream);
    }

    @Override
    public synchronized GrpcProxy.Reply close(Status status) {
      String text = Objects.toString(status.getDescription(), "");
      if (change instanceof Change.ErrorChange error
          && text.contains(error.text())
          && triggers(nextRequest())) {
        Status otherCode =
            status.getCode() == Status.Code.UNKNOWN ? Status.INTERNAL : Status.UNKNOWN;
        return switch (error.edit()) {
          case OTHER_CODE -> new GrpcProxy.Reply(List.of(), otherCode.withDescription(text));
          case OTHER_TEXT -> new GrpcProxy.Reply(List.of(), status.withDescription(text + "."));
          case TO_SUCCESS -> new GrpcProxy.Reply(List.of(rpc.response().toByteArray()), Status.OK);
        };
      }
      return GrpcProxy.Filter.super.close(status);
    }

    private List<byte[]> joinFragments(byte[] bytes, Message request) {
      Message part = parse(fragments.getDefaultInstanceForType(), bytes);
      FieldDescriptor isFragment = part.getDescriptorForType().findFieldByName("fragment");
      fragments.mergeFrom(part).clearField(isFragment);
      if (part.hasField(isFragment) && triggers(request)) {
        return List.of();
      }
      byte[] whole = fragments.build().toByteArray();
      fragments.clear();
      return List.of(whole);
    }

    private Message requestOf(Message response) {
      if (!(response instanceof WatchResponse watch)) {
        return nextRequest();
      }
      if (!watch.getCreated()) {
        return watches.getOrDefault(watch.getWatchId(), rpc.options());
      }
      Message request = nextRequest();
      if (!watch.getCanceled()) {
        watches.put(watch.getWatchId(), request);
      }
      return request;
    }

    private Message nextRequest() {
      return unanswered.isEmpty() ? rpc.options() : unanswered.remove();
    }

    /** Counts an answer that the change would alter, and returns whether to alter it. */
    private boolean triggers(Message request) {
      return request.getAllFields().keySet().containsAll(requiredOptions)
          && opportunities.incrementAndGet() % period == 0;
    }
  }
}
