package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What epoll tells of files, and how often. */
class EpollTest {

  private static final int ADD = 1;
  private static final int MOD = 3;
  private static final int EPOLLONESHOT = 1 << 30;
  private static final int EPOLLET = 1 << 31;

  private static final DescriptorOwner OWNER = () -> "n1";

  private final Epoll epoll = new Epoll(OWNER);
  private final EventFd counter = new EventFd(OWNER, 0, false);

  private List<Long> reported(int maxEvents) {
    List<Long> reported = new ArrayList<>();
    epoll.collectEvents(maxEvents, (_, data, ready) -> reported.add(data));
    return reported;
  }

  @Test
  void levelTriggeredEventsRepeatWhileTheFileIsReady() {
    epoll.control(ADD, 1, counter, POLLIN, 7);
    assertThat(reported(9)).isEmpty();
    counter.increment();
    assertThat(reported(9)).containsExactly(7L);
    assertThat(reported(9)).containsExactly(7L);
    counter.clear();
    assertThat(reported(9)).isEmpty();
  }

  @Test
  void edgeTriggeredEventsAreReportedOnce() {
    counter.increment();
    epoll.control(ADD, 1, counter, POLLIN | EPOLLET, 7);
    assertThat(reported(9)).containsExactly(7L);
    assertThat(reported(9)).isEmpty();
    counter.increment();
    assertThat(reported(9)).as("there is more of it").containsExactly(7L);
    epoll.control(MOD, 1, counter, POLLIN | EPOLLET, 8);
    assertThat(reported(9)).as("it is asked for anew").containsExactly(8L);
  }

  @Test
  void aOneShotEventIsDisabledUntilModified() {
    epoll.control(ADD, 1, counter, POLLIN | EPOLLONESHOT, 7);
    counter.increment();
    assertThat(reported(9)).containsExactly(7L);
    counter.increment();
    assertThat(reported(9)).isEmpty();
    epoll.control(MOD, 1, counter, POLLIN | EPOLLONESHOT, 7);
    assertThat(reported(9)).containsExactly(7L);
  }

  @Test
  void eventsBeyondMaxEventsComeFirstNextTime() {
    for (int i = 0; i < 3; i++) {
      EventFd each = new EventFd(OWNER, 1, false);
      epoll.control(ADD, i, each, POLLIN, i);
    }
    assertThat(reported(2)).containsExactly(0L, 1L);
    assertThat(reported(2)).containsExactly(2L, 0L);
    assertThat(reported(2)).containsExactly(1L, 2L);
  }

  @Test
  void aClosedFileIsForgotten() {
    epoll.control(ADD, 1, counter, POLLIN, 7);
    counter.close();
    assertThat(reported(9)).isEmpty();
    assertThat(epoll.control(ADD, 1, new EventFd(OWNER, 0, false), POLLIN, 7)).isZero();
  }
}
