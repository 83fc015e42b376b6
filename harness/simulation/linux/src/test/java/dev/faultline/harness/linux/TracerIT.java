package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.system.NodeEvent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tracer stops threads at extra places, which must not change any later system call. */
@Tag("deterministic")
class TracerIT {

  @TempDir Path folder;

  private static final class Observer implements Tracer {
    final List<NodeEvent> systemCalls = new ArrayList<>();
    final List<String> entered = new ArrayList<>();
    final List<String> writers = new ArrayList<>();
    final List<CallWindow> windows;
    Supplier<List<StackFrame>> stack = List::of;

    Observer(String node) {
      windows = List.of(new CallWindow(node, 0, Long.MAX_VALUE));
    }

    @Override
    public void onEvent(NodeEvent event) {
      if (event instanceof TraceEvent.FunctionEntered call) {
        entered.add(call.stack().getFirst().function());
      } else if (event instanceof NodeEvent.SyscallReturned called) {
        systemCalls.add(called);
        if (called.call().startsWith("write(")) {
          stack.get().forEach(frame -> writers.add(frame.function()));
        }
      }
    }

    @Override
    public boolean observesThreads() {
      return true;
    }

    @Override
    public boolean allows(InjectedFault fault) {
      return true;
    }

    @Override
    public boolean capturesStacks() {
      return true;
    }

    @Override
    public void addStackSource(Supplier<List<StackFrame>> source) {
      stack = source;
    }

    @Override
    public List<CallWindow> callWindows() {
      return windows;
    }
  }

  private Observer assertUnchanged(Path program) throws Exception {
    List<NodeEvent> plain = new ArrayList<>();
    OneProgram.run(folder, 1, plain::add, program.toString());
    Observer observer = new Observer(plain.getFirst().node());

    OneProgram.run(folder, 1, observer, program.toString());

    assertThat(observer.systemCalls).isEqualTo(plain);
    return observer;
  }

  @Test
  void breakpointsDoNotChangeARunOfCThreads() throws Exception {
    Observer observer = assertUnchanged(ConformanceIT.compile(folder, "threads"));

    assertThat(observer.entered)
        .startsWith("main")
        .containsOnlyOnce("main", "sleeper", "show_result");
  }

  @Tag("nightly")
  @Test
  void stoppingTheFastPathDoesNotChangeARunOfGo() throws Exception {
    Path program = folder.resolve("fastpath");
    String source = ConformanceIT.copy(folder, "fastpath.go").toString();
    ProcessBuilder go = new ProcessBuilder("go", "build", "-o", program.toString(), source);
    go.environment().put("CGO_ENABLED", "0");
    go.environment().put("GOTOOLCHAIN", "local");
    ConformanceIT.build(go);

    Observer observer = assertUnchanged(program);

    assertThat(observer.entered).contains("main.main").noneMatch(name -> name.startsWith("net."));
    assertThat(observer.writers).contains("net.(*conn).Write").doesNotContain("net.(*conn).Read");
  }
}
