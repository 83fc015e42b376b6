package dev.faultline.harness.simulation.sites;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallSiteTest {

  private static final CallSite COMPACTION =
      site(
          "x.go",
          "syscall.Fdatasync",
          "github.com/coreos/bbolt.fdatasync",
          "github.com/coreos/bbolt.(*Tx).writeMeta",
          "go.etcd.io/etcd/mvcc/backend.(*batchTx).commit",
          "go.etcd.io/etcd/mvcc/backend.(*backend).ForceCommit",
          "go.etcd.io/etcd/mvcc.(*store).scheduleCompaction",
          "go.etcd.io/etcd/mvcc.(*store).compact.func1",
          "runtime.goexit");

  private static CallSite site(String file, String... functions) {
    return CallSite.of(
        SiteCall.FSYNC,
        "db",
        Arrays.stream(functions).map(name -> new StackFrame(name, file, 1, "", 0)).toList());
  }

  /** Plans and regression files store names, so this one must never change. */
  @Test
  void aNameSaysWhatTheCallDoesAndWhy() {
    assertThat(COMPACTION.name())
        .hasToString("fsync:db:store.scheduleCompaction/Tx.writeMeta@6e37cd");
  }

  @ParameterizedTest
  @CsvSource({
    "'<wal::Log<T> as wal::Store>::commit', Log.commit",
    "db::Log::Sync, Log.Sync",
    "main.run[...].func2.1, main.run",
    "org.example.Log$Writer.lambda$flush$0, Writer.flush",
    "org.example.Sender$1.run, Sender.run",
    "flushAppendOnlyFile, flushAppendOnlyFile"
  })
  void aNameIsAPatternThatNeedsNoQuotes(String function, String label) {
    CallSite site = site("", function);

    assertThat(site.name().functions()).containsExactly(label);
    assertThat(SitePattern.parse(site.name().toString())).isEqualTo(site.name());
    assertThat(site.matches(SitePattern.parse("fsync:db:" + label))).isTrue();
  }

  @Test
  void onlyTheProgramsOwnChainOfCallsIdentifiesASite() {
    SitePattern name =
        site("x.go", "os.(*File).Sync", "main.save", "main.walk", "main.main").name();

    assertThat(
            site("y.go", "syscall.Fsync", "main.save", "main.walk", "main.walk", "main.main")
                .name())
        .isEqualTo(name);
    assertThat(site("x.go", "os.(*File).Sync", "main.save", "main.stop", "main.main").name())
        .isNotEqualTo(name);
  }

  @ParameterizedTest
  @CsvSource({
    "fsync, true",
    "write, false",
    "fsync:d*, true",
    "fsync:d, false",
    "fsync:*:scheduleCompaction, true",
    "fsync:*:Compaction, false",
    "fsync:*:*Compaction, true",
    "fsync:db:mvcc.store.compact/ForceCommit, true",
    "fsync:db:ForceCommit/compact, false",
    "fsync:db:anything@6e37cd, true",
    "fsync:db:scheduleCompaction@000000, false"
  })
  void aPatternSelectsByCallFileAndFunctions(String pattern, boolean matches) {
    assertThat(COMPACTION.matches(SitePattern.parse(pattern))).isEqualTo(matches);
  }

  @ParameterizedTest
  @CsvSource({
    "member/wal/0000000000000000-00000000000004d2.wal, N.wal",
    "member/snap/db.tmp.1843952, db.tmp.N",
    "member/snap/db, db",
    "version-2/log.10000002a, log.N",
    "pg_wal/000000010000000000000001, pg_wal/N",
    "base/5/16384, base/N/N",
    "tmpX8qLz9, N",
    "'a file:with@signs', a_file_with_signs",
    "'', ."
  })
  void filesThatDifferOnlyInNumbersAreOfOneKind(String path, String kind) {
    assertThat(CallSite.fileKind(Path.of(path))).isEqualTo(kind);
  }

  @Test
  void aNameShowsTheApplicationBelowAFramework() {
    List<StackFrame> stack = new ArrayList<>();
    for (int layer = 0; layer < 20; layer++) {
      stack.add(new StackFrame("lib.Layer" + layer + ".call", "", 0, "", 0));
    }
    stack.add(new StackFrame("shop.Payments.book", "", 0, StackFrame.APPLICATION_CLASSES, 0));
    CallSite site = CallSite.of(SiteCall.SEND, "peer", stack);

    assertThat(site.name().functions()).containsExactly("Payments.book", "Layer0.call");
    assertThat(site.summary()).endsWith("shop.Payments.book");
  }
}
