package dev.faultline.harness.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The training run from which the launcher creates the JVM's ahead-of-time cache for {@code check}.
 * It checks histories in the common formats, so that the cache has their classes and method
 * profiles.
 */
public final class CheckTraining {
  private static final int OPERATIONS = 10_000;
  private static final int CLIENTS = 10;
  private static final int KEYS = 50;

  /**
   * A write and a read in each format. The placeholders are the client, the key, the value written,
   * the value read and two times.
   */
  private static final List<String> TEMPLATES =
      List.of(
"""
w($k,$w,$c,$s)
r($k,$r,1$c,$e)
""",
"""
{"time":$s,"process":$c,"type":"invoke","f":"write","key":"k$k","value":$w}
{"time":$s,"process":1$c,"type":"invoke","f":"read","key":"k$k","value":null}
{"time":$e,"process":$c,"type":"ok","f":"write","key":"k$k","value":$w}
{"time":$e,"process":1$c,"type":"ok","f":"read","key":"k$k","value":$r}
""",
"""
{:time $s, :process $c, :type :invoke, :f :txn, :value [[:append $w $w] [:r $w nil]]}
{:time $e, :process $c, :type :ok, :f :txn, :value [[:append $w $w] [:r $w [$r]]]}
""");

  private static final String RECORDS =
"""
{"ClientId":$c,"Input":{"op":"put","key":"k$k","value":$w},"Call":$s,"Output":null,"Return":$e}
{"ClientId":1$c,"Input":{"op":"get","key":"k$k"},"Call":$s,"Output":$r,"Return":$e}
""";

  private static final String TABLE =
      """
      client,op,key,value,result,start,end
      $c,put,k$k,$w,,$s,$e
      1$c,get,k$k,,$r,$s,$e
      """;

  private static final String MAPPING =
      """
      model: register
      client: .ClientId
      key: .Input.key
      time: {call: .Call, return: .Return, unit: ns}
      functions:
        - {when: {.Input.op: put}, f: write, argument: .Input.value}
        - {when: {.Input.op: get}, f: read, result: .Output}
      outcomes: [{when: {.Error: null}, is: ok}]
      """;

  private CheckTraining() {}

  /** Writes the histories to the directory {@code args[0]}, checks them, and exits. */
  public static void main(String[] args) throws IOException {
    List<String> command = new ArrayList<>(List.of("check"));
    PrintWriter discard = new PrintWriter(Writer.nullWriter());
    Path directory = Path.of(args[0]);
    String mapping = Files.writeString(directory.resolve("mapping"), MAPPING).toString();
    Main.execute(
        discard, discard, "check", "--mapping", mapping, write(directory, RECORDS, OPERATIONS, 0));
    Main.execute(
        discard, discard, "check", "--model", "register", write(directory, RECORDS, OPERATIONS, 0));
    Main.execute(
        discard, discard, "check", "--model", "register", write(directory, TABLE, OPERATIONS, 0));
    for (String template : TEMPLATES) {
      String valid = write(directory, template, OPERATIONS, 0);
      command.add(valid);
      command.add(write(directory, template, 2 * KEYS, KEYS));
      if (template.startsWith("w(")) {
        Main.execute(discard, discard, "check", "--json", "--consistency-model", "causal", valid);
      }
    }
    Main.execute(discard, discard, "check", "--order", command.getLast()); // Uses picocli.
    Main.main(command.toArray(String[]::new));
  }

  /** Writes a history whose reads are off by {@code readValueOffset}, and returns its path. */
  private static String write(Path directory, String template, int operations, int readValueOffset)
      throws IOException {
    StringBuilder history = new StringBuilder();
    for (int i = 1; i <= operations; i++) {
      history.append(
          template
              .replace("$c", Integer.toString(i % CLIENTS))
              .replace("$k", Integer.toString(i % KEYS))
              .replace("$w", Integer.toString(i))
              .replace("$r", Integer.toString(i + readValueOffset))
              .replace("$s", i + "000")
              .replace("$e", i + "500"));
    }
    return Files.writeString(Files.createTempFile(directory, "history", ""), history).toString();
  }
}
