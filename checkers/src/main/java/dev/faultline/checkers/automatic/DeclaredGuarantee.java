package dev.faultline.checkers.automatic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.recognition.Candidate;
import dev.faultline.checkers.recognition.ModelTable;
import dev.faultline.checkers.recognition.Recognition;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The workload and consistency models that a Jepsen or Maelstrom test declares in its {@code
 * jepsen.log}. The log starts with the command line and the test's option map. The map takes
 * precedence, because it also has the defaults.
 *
 * @param workload the name of the workload, such as {@code g-set}; empty if the log names none
 * @param models the names of the consistency models; empty if the log names none
 */
public record DeclaredGuarantee(String workload, List<String> models) {

  /** The guarantee of a history that has no log. */
  public static final DeclaredGuarantee NONE = new DeclaredGuarantee("", List.of());

  public static final String LOG = "jepsen.log";

  private static final int MAX_HEADER_BYTES = 1 << 20;

  /** Options that name the model, in order of precedence. The isolation level is the default. */
  private static final List<String> MODEL_OPTIONS =
      List.of("expected-consistency-model", "consistency-models", "consistency-model", "isolation");

  private static final String OPTION_VALUE_REGEX = "[\\w.+-]+";

  /** Matches the start of a log entry, and so the end of a multi-line message. */
  private static final Pattern NEXT_ENTRY =
      Pattern.compile("\\n(\\d{4}-\\d\\d-\\d\\d |INFO |WARN )");

  public DeclaredGuarantee {
    models = List.copyOf(models);
  }

  /** Reads the log of the store that contains {@code history}, if that is a file of a store. */
  public static DeclaredGuarantee of(Path history) throws IOException {
    String name = String.valueOf(history.getFileName());
    Path log = history.resolveSibling(LOG);
    if (!(name.startsWith("history.") || name.equals(LOG)) || !Files.isRegularFile(log)) {
      return NONE;
    }
    try (InputStream in = Files.newInputStream(log)) {
      return parse(new String(in.readNBytes(MAX_HEADER_BYTES), UTF_8));
    }
  }

  static DeclaredGuarantee parse(String log) {
    String command = message(log, "Command line:");
    String test = message(log, "Running test:");
    List<String> workloads = values(test, command, "workload", "--workload|-w");
    List<String> models =
        MODEL_OPTIONS.stream()
            .map(option -> values(test, command, option, "--" + option))
            .filter(values -> !values.isEmpty())
            .findFirst()
            .orElse(List.of());
    return new DeclaredGuarantee(workloads.size() == 1 ? workloads.getFirst() : "", models);
  }

  /**
   * Returns the log text from {@code heading} to the next entry, or an empty string if it is
   * absent.
   */
  private static String message(String log, String heading) {
    int start = log.indexOf(heading);
    if (start < 0) {
      return "";
    }
    Matcher next = NEXT_ENTRY.matcher(log);
    return log.substring(start, next.find(start) ? next.start() : log.length());
  }

  /** Returns the values of {@code key} in the option map, or else those of {@code flags}. */
  private static List<String> values(
      String optionMapText, String commandLine, String key, String flags) {
    Matcher inMap =
        Pattern.compile(
                "(?m)^[{ ]:%s\\s+(:%s|(?:[\\[(]|#\\{)[:\\w.+,\\s-]*)"
                    .formatted(key, OPTION_VALUE_REGEX))
            .matcher(optionMapText);
    Matcher onCommandLine =
        Pattern.compile("\\s(?:%s)[= ]+[\"']?([:\\w.+,-]+)".formatted(flags)).matcher(commandLine);
    String text =
        inMap.find() ? inMap.group(1) : onCommandLine.find() ? onCommandLine.group(1) : "";
    return Arrays.stream(text.split("[^\\w.+-]+")).filter(word -> !word.isEmpty()).toList();
  }

  /**
   * Returns the declared consistency models.
   *
   * @throws IllegalArgumentException if Faultline does not know one of them
   */
  public Set<ConsistencyModel> consistencyModels() {
    Set<ConsistencyModel> known = EnumSet.noneOf(ConsistencyModel.class);
    for (String name : models) {
      known.add(
          ConsistencyModel.named(name)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      LOG + " names the unknown consistency model '" + name + "'")));
    }
    return known;
  }

  /**
   * Returns the model that the mapping of {@code history} declares. Otherwise returns those of its
   * function names, reduced to the one in the log if that is among them.
   *
   * @throws IllegalArgumentException if the history has transactions and their model is unknown
   */
  public Recognition recognise(History history) {
    String declared = history.declaredModel().orElse("");
    if (!declared.isEmpty() && Workload.named(declared).isEmpty()) {
      return Models.named(declared)
          .<Candidate>map(_ -> new Candidate.Linearizable(declared, "declared"))
          .or(() ->
              SpecialModels.named(declared)
                  .map(each -> new Candidate.WithChecker(each, "declared")))
          .map(Recognition::of)
          .orElseGet(() -> ModelTable.recognise(history));
    }
    Optional<Workload> transactions =
        models.isEmpty() ? Optional.empty() : ModelTable.workloadOf(history);
    if (transactions.isPresent()
        && !consistencyModels().equals(TransactionOptions.standard().models())) {
      return Recognition.of(
          new Candidate.WithChecker(
              new TransactionChecker(
                  transactions.get(),
                  new TransactionOptions(
                      consistencyModels(),
                      Set.of(),
                      false,
                      false,
                      false,
                      TransactionOptions.EXAMPLES)),
              "declared in " + LOG));
    }
    Recognition all = ModelTable.recognise(history);
    String model = workload.equals("g-counter") ? "pn-counter" : workload;
    // Only Maelstrom's eventually consistent workloads name a model. Jepsen's "set" or "queue"
    // does not identify the guarantee that the test expects.
    return all.candidates().stream()
        .filter(each -> each instanceof Candidate.WithChecker && each.name().equals(model))
        .findFirst()
        .map(Recognition::of)
        .orElse(all);
  }
}
