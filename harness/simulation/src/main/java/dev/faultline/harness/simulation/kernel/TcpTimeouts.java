package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_TCP;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_KEEPALIVE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPCNT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPIDLE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPINTVL;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_USER_TIMEOUT;

import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timers with which one end of a TCP connection detects a dead peer: the retransmission timeout
 * while it has undelivered segments, and keepalive otherwise. See tcp(7).
 */
final class TcpTimeouts {

  /** How long Linux retransmits without TCP_USER_TIMEOUT. See tcp_retries2 in tcp(7). */
  private static final long DEFAULT_USER_TIMEOUT_NANOS = Duration.ofMillis(924_600).toNanos();

  private final StreamSocket socket;
  private final TcpFlow outgoing;
  private final LoopbackNetwork network;
  private Scheduler.@Nullable Timer timer;
  private long lastActivityNanos;
  private long lastProbeNanos;
  private int unansweredProbes;
  private long lastWriteNanos;

  TcpTimeouts(StreamSocket socket, TcpFlow outgoing) {
    this.socket = socket;
    this.outgoing = outgoing;
    this.network = socket.network;
    this.lastActivityNanos = network.nowNanos();
  }

  /** Notes that the peer has sent or acknowledged something. */
  void onActivity() {
    lastActivityNanos = network.nowNanos();
    if (unansweredProbes > 0) { // Otherwise the deadline only moves back, which onTimer handles.
      unansweredProbes = 0;
      reschedule();
    }
  }

  /** Notes a write, which may have used up the peer's window. */
  void onWrite() {
    lastWriteNanos = network.nowNanos();
    if (awaitsWindow()) {
      reschedule();
    }
  }

  /** Without TCP_USER_TIMEOUT, a zero window can last for as long as the peer answers probes. */
  private boolean awaitsWindow() {
    return network.timesOutZeroWindows() && userTimeoutNanos() > 0 && socket.sendWindow() <= 0;
  }

  /** Sets the timer anew, after a change of the socket's options, state or undelivered segments. */
  void reschedule() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    deadlineNanos()
        .ifPresent(nanos ->
            timer = network.scheduler().at(Math.max(nanos, network.nowNanos()), this::onTimer));
  }

  private OptionalLong deadlineNanos() {
    if (socket.isClosed() || socket.isDisconnected()) {
      return OptionalLong.empty();
    }
    if (outgoing.isRetransmitting()) {
      long timeoutNanos = userTimeoutNanos() > 0 ? userTimeoutNanos() : DEFAULT_USER_TIMEOUT_NANOS;
      return OptionalLong.of(outgoing.retransmittingSinceNanos() + timeoutNanos);
    }
    if (awaitsWindow()) {
      return OptionalLong.of(lastWriteNanos + userTimeoutNanos());
    }
    if (socket.getOption(SOL_SOCKET, SO_KEEPALIVE) == 0) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(
        unansweredProbes == 0
            ? lastActivityNanos + intervalNanos(TCP_KEEPIDLE)
            : lastProbeNanos + intervalNanos(TCP_KEEPINTVL));
  }

  private void onTimer() {
    timer = null;
    if (deadlineNanos().orElse(Long.MAX_VALUE) <= network.nowNanos()) {
      if (outgoing.isRetransmitting() || awaitsWindow() || hasKeepaliveExpired()) {
        socket.timeOut();
      } else if (socket.sendKeepaliveProbe()) {
        onActivity();
      } else {
        unansweredProbes++;
        lastProbeNanos = network.nowNanos();
      }
    }
    reschedule();
  }

  /** TCP_USER_TIMEOUT, if it is set, overrides the number of probes. */
  private boolean hasKeepaliveExpired() {
    return unansweredProbes > 0
        && (userTimeoutNanos() > 0
            ? network.nowNanos() - lastActivityNanos >= userTimeoutNanos()
            : unansweredProbes >= socket.getOption(IPPROTO_TCP, TCP_KEEPCNT));
  }

  private long userTimeoutNanos() {
    return TimeUnit.MILLISECONDS.toNanos(socket.getOption(IPPROTO_TCP, TCP_USER_TIMEOUT));
  }

  private long intervalNanos(int option) {
    return TimeUnit.SECONDS.toNanos(Math.max(1, socket.getOption(IPPROTO_TCP, option)));
  }
}
