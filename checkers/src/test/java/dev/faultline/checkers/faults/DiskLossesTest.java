package dev.faultline.checkers.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DiskLossesTest {
  @Test
  void laterLossesCanBeLeftOut() {
    HistoryBuilder events = new HistoryBuilder();
    events.append(loss(10, "log"));
    events.append(loss(20, "snapshot"));
    History history = events.build();

    assertThat(DiskLosses.beforeViolation(history, List.of()).losses()).hasSize(2);
    assertThat(DiskLosses.beforeViolation(history, List.of(), 10).losses())
        .extracting(DiskLoss::file)
        .containsExactly("log");
  }

  private static Event loss(long nanos, String file) {
    DiskLoss loss = new DiskLoss(DiskLoss.Kind.WRITES, file, Set.of(FileSystemType.POSIX));
    return new Event(
        nanos,
        Event.NEMESIS,
        EventType.INFO,
        DiskLosses.EVENT_FUNCTION,
        null,
        new DiskLosses(List.of(loss)).eventValue("n1"),
        null,
        null,
        null);
  }
}
