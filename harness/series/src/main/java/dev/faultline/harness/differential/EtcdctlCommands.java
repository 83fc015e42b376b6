package dev.faultline.harness.differential;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.RequestGenerator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Translates a sequence into shell commands for an empty store. */
final class EtcdctlCommands {

  /**
   * The arguments that need no quotes, either in a shell or in the input of {@code etcdctl txn}.
   */
  private static final Pattern PLAIN = Pattern.compile("[\\w/][\\w/.-]*");

  private final Set<Long> grantedLeases = new TreeSet<>();
  private boolean isExpressible = true;

  private EtcdctlCommands() {}

  /** Returns one command per step, or none if etcdctl 3.5 cannot express all steps. */
  static List<String> of(List<Step> steps) {
    EtcdctlCommands translator = new EtcdctlCommands();
    List<String> commands =
        steps.stream()
            .map(step ->
                step instanceof Step.Request(Message request)
                    ? translator.command(request)
                    : translator.command((Step.Action) step))
            .toList();
    // Each etcdctl has its own stream.
    return translator.isExpressible
            && steps.stream().filter(step -> step.is(EtcdCall.WATCH)).count() <= 1
        ? commands
        : List.of();
  }

  private String command(Step.Action action) {
    return switch (action) {
      case PAUSE -> "sleep 1";
      case HALF_CLOSE, RENEW_TWICE -> inexpressible();
      case AWAIT_EXPIRY, CHANGE_LEADER, RESTART -> "# " + action;
    };
  }

  private String command(Message request) {
    long id = Messages.number(request, "ID");
    return switch (EtcdCall.of(request)) {
      case RANGE, PUT, DELETE_RANGE ->
          "etcdctl "
              + operation(request)
              + (Messages.has(request, "count_only") ? " -w fields" : " -w json");
      case TXN ->
          "printf \"%s\\n%s\\n%s\\n\" | etcdctl txn -w json"
              .formatted(
                  lines(request, "compare"), lines(request, "success"), lines(request, "failure"));
      case COMPACT ->
          "etcdctl compaction "
              + argument(Long.toString(Messages.number(request, "revision")))
              + (Messages.has(request, "physical") ? " --physical" : "");
      case WATCH ->
          "timeout 5 etcdctl watch"
              + arguments(Messages.child(request, "create_request"))
              + " -w json & sleep 1";
      case LEASE_GRANT ->
          // etcdctl cannot choose an ID, which matters only for an unusual one.
          id >= 0 && id < Features.LARGE_NUMBER && grantedLeases.add(id)
              ? "lease%s=$(etcdctl lease grant %s | cut -d' ' -f2)"
                  .formatted(id, argument(Long.toString(Messages.number(request, "TTL"))))
              : inexpressible();
      case LEASE_REVOKE -> "etcdctl lease revoke " + lease(id) + " -w json";
      case LEASE_KEEP_ALIVE -> "etcdctl lease keep-alive --once " + lease(id) + " -w json";
      case LEASE_TIME_TO_LIVE ->
          "etcdctl lease timetolive "
              + lease(id)
              + (Messages.has(request, "keys") ? " --keys" : "")
              + " -w json";
      case LEASE_LEASES -> "etcdctl lease list -w json";
    };
  }

  private String operation(Message request) {
    return switch (EtcdCall.of(request)) {
      case RANGE -> "get" + arguments(request);
      case DELETE_RANGE -> "del" + arguments(request);
      case PUT ->
          Messages.has(request, "value") == Messages.has(request, "ignore_value")
              ? inexpressible()
              : "put" + arguments(request);
      default -> inexpressible();
    };
  }

  private String arguments(Message request) {
    StringBuilder text = new StringBuilder(" " + argument(Messages.string(request, "key")));
    request
        .getAllFields()
        .forEach((field, value) ->
            text.append(
                switch (field.getName()) {
                  case "key" -> "";
                  case "range_end", "value" -> {
                    String bytes = Messages.string(request, field.getName());
                    yield bytes.equals(RequestGenerator.UNBOUNDED)
                            && EtcdCall.taking(field.getContainingType()).isPresent()
                        ? " --from-key"
                        : " " + argument(bytes);
                  }
                  case "revision", "start_revision" -> " --rev=" + value;
                  case "limit" -> " --limit=" + value;
                  case "lease" -> " --lease=" + lease((Long) value);
                  case "sort_order" -> " --order=" + value;
                  case "sort_target" -> " --sort-by=" + value.toString().replace("MOD", "MODIFY");
                  case "serializable" -> " --consistency=s";
                  case "count_only" ->
                      Messages.has(request, "keys_only") ? inexpressible() : " --count-only";
                  case "keys_only", "prev_kv", "ignore_value", "ignore_lease", "progress_notify" ->
                      " --" + field.getName().replace('_', '-');
                  default -> inexpressible();
                }));
    return text.toString();
  }

  private String lines(Message txn, String list) {
    List<Message> elements = Messages.children(txn, list);
    return elements.size() > 8
        ? inexpressible()
        : elements.stream()
            .map(each ->
                (list.equals("compare")
                        ? comparison(each)
                        : each.getAllFields().values().stream()
                            .findFirst()
                            .map(nested -> operation((Message) nested))
                            .orElseGet(this::inexpressible))
                    + "\\n")
            .collect(joining());
  }

  private String comparison(Message compare) {
    String target =
        Messages.get(compare, "target").orElse("version").toString().toLowerCase(Locale.ROOT);
    String operand =
        switch (target) {
          case "value" -> argument(Messages.string(compare, "value"));
          case "version" -> Long.toString(Messages.number(compare, target));
          case "mod", "create" -> Long.toString(Messages.number(compare, target + "_revision"));
          default -> inexpressible();
        };
    String operator =
        List.of("=", ">", "<", "!=")
            .get(
                ((EnumValueDescriptor) compare.getField(EtcdSchema.field(compare, "result")))
                    .getNumber());
    return Messages.has(compare, "range_end")
        ? inexpressible()
        : "%s(\\\"%s\\\") %s \\\"%s\\\""
            .formatted(target, argument(Messages.string(compare, "key")), operator, operand);
  }

  private String lease(long id) {
    return (grantedLeases.contains(id) ? "$lease" : "") + id;
  }

  private String argument(String text) {
    return PLAIN.matcher(text).matches() ? text : inexpressible();
  }

  private String inexpressible() {
    isExpressible = false;
    return "";
  }
}
