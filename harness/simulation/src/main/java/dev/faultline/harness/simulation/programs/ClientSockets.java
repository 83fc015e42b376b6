package dev.faultline.harness.simulation.programs;

import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.DescriptorOwner;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import dev.faultline.workloads.grpc.ClientLoop;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Gives event-driven clients, which need no threads, sockets and timers on the simulated network.
 */
public record ClientSockets(LoopbackNetwork network, DescriptorOwner owner) implements ClientLoop {

  private static final int MAX_READ_BYTES = 1 << 16;

  @Override
  public ClientSocket dial(InetSocketAddress server, Listener listener) {
    return new Connection(
        StreamSocket.create(network, owner, /* isIpv6= */ false), server, listener);
  }

  @Override
  public Runnable schedule(Duration delay, Runnable task) {
    Scheduler.Timer timer = network.scheduler().after(delay.toNanos(), task);
    return timer::cancel;
  }

  private static final class Connection implements ClientSocket {

    private final StreamSocket socket;
    private final InetSocketAddress server;
    private final Listener listener;
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    private boolean isConnected;

    Connection(StreamSocket socket, InetSocketAddress server, Listener listener) {
      this.socket = socket;
      this.server = server;
      this.listener = listener;
      socket.watch(this::onReadinessChanged);
      socket.connect(server);
    }

    private void onReadinessChanged(int readyEvents) {
      if (!isConnected && !socket.isConnecting() && !socket.isClosed()) {
        int error = socket.finishConnecting();
        if (error < 0) {
          closeAndNotify(error);
          return;
        }
        isConnected = true;
        listener.connected();
      }
      if (isConnected && (readyEvents & POLLOUT) != 0) {
        flushUnsent();
      }
      if (isConnected && (readyEvents & POLLIN) != 0) {
        readAndDeliver();
      }
    }

    private void readAndDeliver() {
      byte[] data = new byte[Math.min(MAX_READ_BYTES, Math.max(1, socket.available()))];
      while (!socket.isClosed()) {
        int count = socket.read(ByteBuffer.wrap(data));
        if (count > 0) {
          listener.received(data, count);
        } else if (count == -Errno.EAGAIN) {
          return;
        } else {
          closeAndNotify(count);
        }
      }
    }

    private void closeAndNotify(int negatedErrnoOrZero) {
      close();
      if (negatedErrnoOrZero == 0) {
        listener.closedByServer("the server closed the connection: " + server);
      } else {
        listener.connectionFailed(Errno.message(negatedErrnoOrZero) + ": " + server);
      }
    }

    @Override
    public void send(byte[] data) {
      unsent.add(ByteBuffer.wrap(data));
      flushUnsent();
    }

    private void flushUnsent() {
      for (ByteBuffer next; (next = unsent.peek()) != null && socket.write(next) >= 0; ) {
        if (!next.hasRemaining()) {
          unsent.remove();
        }
      }
    }

    @Override
    public void close() {
      socket.close();
    }
  }
}
