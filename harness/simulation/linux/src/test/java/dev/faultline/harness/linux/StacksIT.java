package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.system.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the unwinder with those of glibc and of Go's runtime. */
class StacksIT {

  @TempDir private Path folder;

  private final List<List<StackFrame>> stacks = new ArrayList<>();

  /** Runs a program, and collects the stack of each call to {@code call}. */
  private OneProgram run(String call, String... command) throws IOException {
    LinuxNode[] node = new LinuxNode[1];
    return OneProgram.run(
        folder,
        started -> node[0] = started,
        event -> {
          if (event instanceof NodeEvent.SyscallReturned called
              && called.call().startsWith(call + "(")) {
            List<StackFrame> stack =
                Objects.requireNonNull(node[0].thread(Integer.parseInt(called.thread()))).stack();
            if (!stacks.contains(stack)) { // A call that blocks is reported twice.
              stacks.add(stack);
            }
          }
        },
        command);
  }

  private String compileC(String options) throws IOException, InterruptedException {
    String program = folder.resolve("stacks").toString();
    List<String> command = new ArrayList<>(List.of("cc", "-w", "-o", program));
    command.addAll(List.of(options.split(" ")));
    command.addAll(List.of(ConformanceIT.copy(folder, "stacks.c").toString(), "-lpthread"));
    ConformanceIT.build(new ProcessBuilder(command));
    return program;
  }

  private static List<String> functions(List<StackFrame> stack) {
    return stack.stream().map(StackFrame::function).toList();
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(strings = {"-O0", "-O2 -fomit-frame-pointer", "-O2 -static"})
  void unwindsCThroughSignalHandlersAndLibraries(String options) throws Exception {
    List<String> depths = run("clock_nanosleep", compileC(options)).output().lines().toList();

    assertThat(stacks).hasSize(2);
    assertThat(functions(stacks.get(0)))
        .containsSubsequence(
            "sleep",
            "leaf",
            "with_alloca",
            "realigned",
            "handler",
            "interrupted",
            "main",
            "_start");
    assertThat(functions(stacks.get(1))).containsSubsequence("sleep", "leaf", "compare", "sorter");
    for (int i = 0; i < stacks.size(); i++) {
      List<String> functions = functions(stacks.get(i));
      assertThat("depth " + (functions.size() - functions.indexOf("leaf")))
          .isEqualTo(depths.get(i));
    }
  }

  @Test
  void namesFunctionsWithoutSymbolsByTheirAddress() throws Exception {
    run("clock_nanosleep", compileC("-O2 -s"));

    String leaf = functions(stacks.get(0)).get(functions(stacks.get(0)).indexOf("sleep") + 1);
    assertThat(leaf).matches("stacks\\+0x\\p{XDigit}+");
    assertThat(functions(stacks.get(1))).containsSequence("sleep", leaf);
  }

  @Test
  void resolvesSourceLinesFromDebuggingInformation() throws Exception {
    run("clock_nanosleep", compileC("-O2 -g"));

    List<String> source = Files.readAllLines(folder.resolve("stacks.c"));
    assertThat(new SourceLines().resolve(stacks.getFirst()))
        .filteredOn(frame -> frame.file().endsWith("stacks.c"))
        .map(frame -> frame.function() + ": " + source.get(frame.line() - 1).strip())
        .startsWith("leaf: sleep(10); // LEAF", "with_alloca: leaf(); // ALLOCA");
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(strings = {"-ldflags=-s -w", "-ldflags=-s -w -linkmode=external"})
  void matchesGosRuntimeInAStrippedProgram(String option) throws Exception {
    String program = folder.resolve("stacks").toString();
    String source = ConformanceIT.copy(folder, "stacks.go").toString();
    ProcessBuilder go = new ProcessBuilder("go", "build", option, "-o", program, source);
    go.environment().put("GOTOOLCHAIN", "local");
    ConformanceIT.build(go);

    List<String> expected = run("fsync", program).output().lines().toList();

    assertThat(expected).hasSizeGreaterThan(9);
    assertThat(stacks.getFirst())
        .map(StackFrame::toString)
        .endsWith(expected.toArray(String[]::new));
    assertThat(functions(stacks.getFirst()))
        .containsSequence("syscall.Fsync", "main.(*store).commit");
  }

  @Test
  void takingStacksDoesNotChangeTheRun() throws Exception {
    String program = ConformanceIT.compile(folder, "threads").toString();
    List<NodeEvent> plain = new ArrayList<>();
    OneProgram.run(folder, _ -> {}, plain::add, program);

    List<NodeEvent> observed = new ArrayList<>();
    LinuxNode[] node = new LinuxNode[1];
    OneProgram.run(
        folder,
        started -> node[0] = started,
        event -> {
          observed.add(event);
          node[0].processes().forEach(p -> p.threads().forEach(each -> stacks.add(each.stack())));
        },
        program);

    assertThat(observed).isEqualTo(plain);
    assertThat(stacks).isNotEmpty().noneMatch(List::isEmpty);
  }

  @Test
  void findsTheSymbolsOfAProgramWithANonAsciiPath() throws Exception {
    assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "the locale is not UTF-8");
    Path program = Files.move(Path.of(compileC("-O2")), folder.resolve("prøgram"));

    run("clock_nanosleep", program.toString());

    assertThat(functions(stacks.getFirst())).contains("leaf", "main");
  }
}
