package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.sites.StackFrame;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallTreeTest {

  private static StackFrame at(String function, int line) {
    return new StackFrame(function, "/src/kv/main.go", line, "kv", 0);
  }

  @Test
  void showsCalleesInOrderWithoutClosures() {
    CallTree tree = new CallTree();
    tree.add(List.of(at("main.serve", 10)));
    tree.add(List.of(at("main.put", 20), at("main.serve", 12)));
    tree.add(List.of(at("example.com/raft.Apply", 5), at("main.put", 23), at("main.serve", 12)));
    tree.add(List.of(at("main.reply", 30), at("main.serve.func1", 14), at("main.serve", 16)));

    assertThat(tree.lines())
        .containsExactly(
            "main.serve  main.go:10",
            "  main.put  from main.go:12",
            "    raft.Apply  from main.go:23",
            "  main.reply  from main.go:14");
  }

  @Test
  void aStackKeepsOnlyTheOutermostWrapperOfItsSystemCall() {
    List<StackFrame> stack =
        List.of(
            at("runtime/internal/syscall.Syscall6", 1),
            at("syscall.Write", 2),
            at("internal/poll.(*FD).Write", 3),
            at("os.(*File).Write", 4),
            at("go.etcd.io/raft/v3.(*node).run", 5),
            at("runtime.goexit", 6));

    assertThat(FrameText.of(stack))
        .containsExactly("os.(*File).Write  main.go:4", "raft/v3.(*node).run  main.go:5");
  }
}
