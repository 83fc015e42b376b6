package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.SimulatorFault;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class DatagramsIT {

  private static final int PORT = 30_000;
  private static final int MANY = 200;

  @TempDir Path directory;

  private static DatagramPacket packet(int content) {
    return new DatagramPacket(new byte[] {(byte) content}, 1);
  }

  /** Receives by all means that the JDK has, as a plain JVM does. */
  static final class Receiver {

    public static void main(String[] unused) throws Exception {
      InetAddress here = InetAddress.getLoopbackAddress();
      DatagramSocket sender = new DatagramSocket(0, here);
      DatagramSocket socket = new DatagramSocket(0, here);
      sender.send(new DatagramPacket(new byte[5], 5, socket.getLocalSocketAddress()));
      DatagramPacket received = new DatagramPacket(new byte[3], 3);
      socket.receive(received);
      System.out.println(
          received.getLength()
              + " of 5, from its sender "
              + received.getSocketAddress().equals(sender.getLocalSocketAddress()));
      socket.setSoTimeout(100);
      try {
        socket.receive(received);
      } catch (SocketTimeoutException e) {
        System.out.println(e.getMessage());
      }

      DatagramChannel channel = DatagramChannel.open().bind(new InetSocketAddress(here, 0));
      channel.configureBlocking(false);
      Selector selector = Selector.open();
      channel.register(selector, SelectionKey.OP_READ);
      sender.send(new DatagramPacket(new byte[5], 5, channel.getLocalAddress()));
      System.out.println("selected " + selector.select());
      ByteBuffer content = ByteBuffer.allocate(9);
      channel.receive(content);
      System.out.println("by a channel " + content.position());

      sender.connect(socket.getLocalSocketAddress());
      socket.close();
      sender.send(packet(0));
      try {
        sender.receive(received);
      } catch (PortUnreachableException e) {
        System.out.println("the port is free");
      }
      System.exit(0);
    }
  }

  @Test
  void datagramsArriveWhole() throws Exception {
    assertThat(SimulatedProgram.run(Receiver.class, 1, directory))
        .containsExactly(
            "3 of 5, from its sender true",
            "Receive timed out",
            "selected 1",
            "by a channel 5",
            "the port is free",
            "[exit code 0]");
  }

  /** Finds the other node as discoveries do: by a group that both have joined, at one port. */
  static final class Finder {

    public static void main(String[] arguments) throws IOException {
      InetAddress here = InetAddress.getLoopbackAddress();
      InetSocketAddress group = new InetSocketAddress(InetAddress.getByName("230.0.0.1"), PORT);
      NetworkInterface network = NetworkInterface.getByInetAddress(here);
      int own = arguments[0].endsWith("n1") ? 1 : 2;
      MulticastSocket stranger = new MulticastSocket(PORT);
      MulticastSocket socket = new MulticastSocket(PORT);
      socket.joinGroup(group, network);
      socket.setNetworkInterface(network);
      socket.setSoTimeout(10);
      DatagramPacket received = packet(0);
      for (int heard = 0; heard < 3; ) { // The other one may not have begun.
        socket.send(new DatagramPacket(new byte[] {(byte) own}, 1, group));
        try {
          socket.receive(received);
          heard |= received.getData()[0];
        } catch (SocketTimeoutException _) {
          // Nothing for now.
        }
      }
      System.out.println("both " + network.supportsMulticast());
      stranger.setSoTimeout(10);
      try {
        stranger.receive(received);
      } catch (SocketTimeoutException e) {
        System.out.println("who has not joined: " + e.getMessage());
      }
      socket.send(new DatagramPacket(new byte[] {(byte) own}, 1, group)); // For who still looks.
      System.exit(0);
    }
  }

  @Test
  void membersOfAGroupFindEachOther() throws Exception {
    assertThat(SimulatedProgram.run(Finder.class, 1, Map.of(), 2, directory))
        .containsExactly("both true", "who has not joined: Receive timed out", "[exit code 0]");
  }

  /** The first node sends numbers, and the second one prints them as they come. */
  static final class Counter {

    public static void main(String[] arguments) throws Exception {
      InetAddress here = InetAddress.getLoopbackAddress();
      if (arguments[0].endsWith("n1")) {
        Thread.sleep(5_000);
        DatagramSocket sender = new DatagramSocket(0, here);
        for (int i = 0; i < MANY; i++) {
          sender.send(new DatagramPacket(new byte[] {(byte) i}, 1, here, PORT));
        }
        System.exit(0);
      }
      DatagramSocket receiver = new DatagramSocket(PORT, here);
      receiver.setSoTimeout(60_000);
      DatagramPacket received = packet(0);
      try {
        while (true) {
          receiver.receive(received);
          System.out.println(Byte.toUnsignedInt(received.getData()[0]));
        }
      } catch (SocketTimeoutException _) {
        System.exit(0);
      }
    }
  }

  private List<Integer> received(String name, long seed, Map<SimulatorFault, Double> faults)
      throws Exception {
    Path logs = Files.createDirectory(directory.resolve(name));
    List<String> printed = SimulatedProgram.run(Counter.class, seed, faults, 2, logs);
    return printed.stream().filter(line -> !line.startsWith("[")).map(Integer::valueOf).toList();
  }

  @Test
  void aSeedDecidesWhichAreLostAndWhichComeTwice() throws Exception {
    Map<SimulatorFault, Double> faults =
        Map.of(SimulatorFault.LOSS, 0.2, SimulatorFault.DUPLICATION, 0.2);
    List<Integer> first = received("first", 1, faults);

    assertThat(first).isNotEqualTo(first.stream().sorted().toList());
    assertThat(first.stream().distinct()).hasSizeLessThan(Math.min(MANY, first.size()));
    assertThat(received("again", 1, faults)).isEqualTo(first);
    assertThat(received("calm", 1, Map.of()))
        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, MANY).boxed().toList());
  }
}
