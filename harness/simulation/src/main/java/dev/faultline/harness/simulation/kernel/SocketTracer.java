package dev.faultline.harness.simulation.kernel;

import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.Tracer;
import java.util.function.LongSupplier;

/** Reports the data that the sockets of different nodes exchange to a {@link Tracer}. */
final class SocketTracer {

  private final Tracer tracer;
  private final LongSupplier nowNanos;
  private int lastConnectionId;
  private int nextSegmentId;

  SocketTracer(Tracer tracer, LongSupplier nowNanos) {
    this.tracer = tracer;
    this.nowNanos = nowNanos;
  }

  /** Returns the number of a new connection. */
  int nextConnection() {
    return ++lastConnectionId;
  }

  /** Reports that a segment is sent, and returns an action that runs and reports its arrival. */
  Runnable send(
      int connection,
      boolean isFromClient,
      NetworkSocket from,
      NetworkSocket to,
      byte[] data,
      Runnable arrival) {
    String sender = from.owner().name();
    String receiver = to.owner().name();
    if (sender.equals(receiver)) {
      return arrival;
    }
    int id = nextSegmentId++;
    TraceEvent.Flow flow =
        new TraceEvent.Flow(
            connection,
            from instanceof UdpSocket,
            isFromClient,
            sender,
            from.local().getPort(),
            receiver,
            to.local().getPort());
    tracer.onEvent(new TraceEvent.SegmentSent(nowNanos.getAsLong(), sender, id, flow, data));
    return new TracedArrival(id, to, arrival);
  }

  private final class TracedArrival implements Runnable {

    private final int segmentId;
    private final NetworkSocket receiver;
    private final Runnable delivery;

    TracedArrival(int segmentId, NetworkSocket receiver, Runnable delivery) {
      this.segmentId = segmentId;
      this.receiver = receiver;
      this.delivery = delivery;
    }

    @Override
    public void run() {
      if (!receiver.isClosed()) {
        tracer.onEvent(
            new TraceEvent.SegmentArrived(
                nowNanos.getAsLong(), receiver.owner().name(), segmentId));
      }
      delivery.run();
    }
  }

  /** Reports that a program has consumed {@code count} bytes from {@code reader}. */
  void read(int connection, boolean isFromClient, NetworkSocket reader, int count) {
    tracer.onEvent(
        new TraceEvent.BytesRead(
            nowNanos.getAsLong(), reader.owner().name(), connection, isFromClient, count));
  }
}
