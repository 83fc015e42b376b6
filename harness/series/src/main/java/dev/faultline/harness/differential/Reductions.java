package dev.faultline.harness.differential;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.RequestGenerator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Proposes simpler sequences that may still show a mismatch, the boldest first. */
final class Reductions {

  /** Selects the failure branch without using an option. */
  private static final List<Message> FALSE_COMPARISON =
      Messages.children(EtcdCall.TXN.request("compare{key:'a' version:99}"), "compare");

  private final List<Step> steps;
  private final int index;

  /** For each step, the revision that it created on the reference, or 0. */
  private final List<Long> createdRevisions = new ArrayList<>();

  Reductions(Mismatch mismatch) {
    this.steps = mismatch.evidence();
    this.index = mismatch.index();
    long revision = 1;
    for (int i = 0; i < steps.size(); i++) {
      long after = Iterables.get(mismatch.trial().expected().answers(), i, Answer.NONE).revision();
      createdRevisions.add(after > revision && !steps.get(i).isReadOnly() ? after : 0);
      revision = Math.max(revision, after);
    }
  }

  /** Returns sequences with only a few of the steps. Most differences need no more. */
  List<List<Step>> shortcuts() {
    List<Integer> writes =
        IntStream.range(0, steps.size()).filter(i -> createdRevisions.get(i) > 0).boxed().toList();
    IntPredicate setsUp =
        i -> steps.get(i).is(EtcdCall.COMPACT) || steps.get(i).is(EtcdCall.LEASE_GRANT);
    return Stream.<IntPredicate>of(
            i -> false,
            i -> writes.indexOf(i) == 0,
            i -> writes.contains(i) && writes.indexOf(i) <= 1,
            i -> writes.indexOf(i) == 0 || setsUp.test(i),
            i -> writes.contains(i) || setsUp.test(i),
            i -> !steps.get(i).isReadOnly())
        .map(this::keep)
        .filter(kept -> kept.size() < steps.size())
        .distinct()
        .toList();
  }

  /**
   * Returns the sequences that lack {@code length} consecutive steps, from the last to the first.
   */
  List<List<Step>> withoutSteps(int length) {
    return IntStream.iterate(steps.size(), end -> end > 0, end -> end - length)
        .mapToObj(end -> keep(i -> i >= end || i < end - length))
        .filter(kept -> kept.size() < steps.size())
        .toList();
  }

  /** Returns the sequences in which one request is simpler, beginning with the answered one. */
  List<List<Step>> withSimplerRequest() {
    List<List<Step>> candidates = new ArrayList<>();
    for (int offset = 0; offset < steps.size(); offset++) {
      int position = (index + offset) % steps.size();
      if (steps.get(position) instanceof Step.Request(Message request)) {
        Stream.concat(operationsOf(request), simplify(request).stream())
            .distinct()
            .forEach(simpler -> {
              List<Step> candidate = new ArrayList<>(steps);
              candidate.set(position, new Step.Request(simpler));
              candidates.add(candidate);
            });
      }
    }
    return candidates;
  }

  /**
   * Keeps the answered step and the selected ones, and renumbers revisions so that they refer to
   * the same writes.
   */
  private List<Step> keep(IntPredicate selection) {
    IntPredicate isKept = selection.or(i -> i == index);
    List<Long> removed =
        IntStream.range(0, steps.size())
            .filter(isKept.negate())
            .mapToObj(createdRevisions::get)
            .filter(each -> each > 0)
            .toList();
    return IntStream.range(0, steps.size())
        .filter(isKept)
        .mapToObj(steps::get)
        .map(step ->
            step instanceof Step.Request(Message request)
                ? new Step.Request(
                    EtcdSchema.mapScalars(
                        request,
                        (field, value) ->
                            EtcdSchema.isRevision(field)
                                    && value instanceof Long revision
                                    && revision != RequestGenerator.FAR_FUTURE
                                ? revision
                                    - removed.stream().filter(each -> each <= revision).count()
                                : value))
                : step)
        .toList();
  }

  private static Stream<Message> operationsOf(Message txn) {
    return Stream.of("success", "failure")
        .flatMap(branch -> Messages.children(txn, branch).stream())
        .flatMap(operation -> operation.getAllFields().values().stream())
        .map(Message.class::cast);
  }

  private static List<Message> simplify(Message message) {
    List<Message> simpler = new ArrayList<>();
    if (Messages.has(message, "failure") && Messages.has(message, "compare")) {
      simpler.add(
          Messages.with(
              message.getDefaultInstanceForType(),
              "success",
              Messages.children(message, "failure")));
      if (!Messages.children(message, "compare").equals(FALSE_COMPARISON)) {
        simpler.add(Messages.with(message, "compare", FALSE_COMPARISON));
      }
    }
    message
        .getAllFields()
        .forEach((field, value) -> {
          String name = field.getName();
          if (field.getContainingOneof() == null
              && !name.equals("ID")
              && Features.isOptional(message, field)) {
            simpler.add(Messages.without(message, name));
          }
          if (name.equals("range_end")
              && Messages.string(message, name).equals(RequestGenerator.UNBOUNDED)
              && !Messages.string(message, "key").equals(RequestGenerator.UNBOUNDED)) {
            simpler.add(Messages.with(message, name, ByteString.copyFromUtf8("z")));
          }
          if (value instanceof Message nested) {
            simplify(nested).forEach(each -> simpler.add(Messages.with(message, name, each)));
          } else if (value instanceof List<?> list && list.size() > Features.MAX_SHORT_LIST) {
            // The exact limit is not searched for, and each attempt with many keys is slow.
            if (!Messages.format(list.getFirst()).contains(Normalizer.COUNTER)) {
              simpler.add(Messages.with(message, name, list.subList(0, 2)));
            }
          } else if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
              List<Object> changed = new ArrayList<>(list);
              Object element = changed.remove(i);
              simpler.add(Messages.with(message, name, changed));
              for (Message each :
                  element instanceof Message nested ? simplify(nested) : List.<Message>of()) {
                List<Object> replaced = new ArrayList<>(list);
                replaced.set(i, each);
                simpler.add(Messages.with(message, name, replaced));
              }
            }
          }
        });
    return simpler;
  }
}
