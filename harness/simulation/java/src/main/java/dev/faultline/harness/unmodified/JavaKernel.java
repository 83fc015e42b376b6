package dev.faultline.harness.unmodified;

import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IP;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_IPV6;
import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_TCP;
import static dev.faultline.harness.simulation.kernel.Socket.IPV6_MULTICAST_IF;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MTU_DISCOVER;
import static dev.faultline.harness.simulation.kernel.Socket.IP_MULTICAST_IF;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_INCOMING_NAPI_ID;
import static dev.faultline.harness.simulation.kernel.Socket.SO_REUSEADDR;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPCNT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPIDLE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPINTVL;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_QUICKACK;

import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.EventFd;
import dev.faultline.harness.simulation.kernel.IgnoredSocketOptions;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.kernel.NetworkSocket;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import dev.faultline.harness.simulation.kernel.UdpSocket;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.Jdk;
import dev.faultline.harness.unmodified.hooks.Kernel;
import java.io.FileDescriptor;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the native methods of the JDK's sockets, channels and selectors. It resolves file
 * descriptor numbers to emulated descriptors, and converts Linux error codes to the exceptions that
 * the JDK expects.
 */
final class JavaKernel implements Kernel {

  /** The length of the "get" or "set" prefix in the name of a native method for a socket option. */
  private static final int ACCESSOR_PREFIX_LENGTH = "get".length();

  /** The size in bytes of each of the two fields of a {@code struct iovec}. */
  private static final int IOVEC_FIELD_BYTES = 8;

  /**
   * The level and option number of each socket option that has dedicated native methods in the JDK.
   */
  private static final Map<String, int[]> LINUX_OPTIONS = new LinkedHashMap<>();

  static {
    LINUX_OPTIONS.put("TcpKeepAliveTime0", new int[] {IPPROTO_TCP, TCP_KEEPIDLE});
    LINUX_OPTIONS.put("TcpKeepAliveIntvl0", new int[] {IPPROTO_TCP, TCP_KEEPINTVL});
    LINUX_OPTIONS.put("TcpKeepAliveProbes0", new int[] {IPPROTO_TCP, TCP_KEEPCNT});
    LINUX_OPTIONS.put("QuickAck0", new int[] {IPPROTO_TCP, TCP_QUICKACK});
    LINUX_OPTIONS.put("IncomingNapiId0", new int[] {SOL_SOCKET, SO_INCOMING_NAPI_ID});
    LINUX_OPTIONS.put("IpDontFragment0", new int[] {IPPROTO_IP, IP_MTU_DISCOVER});
  }

  private final LoopbackNetwork network;
  private final JavaFdTable files;

  JavaKernel(LoopbackNetwork network, JavaFdTable files) {
    this.network = network;
    this.files = files;
  }

  private static JavaProcess currentProcess() {
    return JavaThreadScheduler.current().process();
  }

  private Descriptor descriptor(FileDescriptor file) throws SocketException {
    return files.get(Jdk.fd(file));
  }

  private NetworkSocket socket(FileDescriptor file) throws SocketException {
    return (NetworkSocket) descriptor(file);
  }

  private StreamSocket streamSocket(FileDescriptor file) throws SocketException {
    return (StreamSocket) descriptor(file);
  }

  private UdpSocket udpSocket(FileDescriptor file) throws SocketException {
    return (UdpSocket) descriptor(file);
  }

  private static SocketException socketException(int error) {
    return new SocketException(Errno.message(error));
  }

  /** Throws a SocketException if {@code result} is a negative errno. */
  private static void check(int result) throws SocketException {
    if (result < 0) {
      throw socketException(result);
    }
  }

  private static void checkBindResult(int result) throws BindException {
    if (result < 0) {
      throw new BindException(Errno.message(result));
    }
  }

  /**
   * Like {@link #check}, but reports EHOSTUNREACH as a NoRouteToHostException that names {@code
   * host}.
   */
  private static void checkHostReachable(int result, @Nullable InetAddress host)
      throws SocketException {
    if (result == -Errno.EHOSTUNREACH && host != null) {
      throw new NoRouteToHostException(
          "there is no " + host.getHostAddress() + " in a simulation, only the loopback address");
    }
    check(result);
  }

  // Sockets.

  @Override
  public int socket(boolean ipv6, boolean stream, boolean reuse, boolean fastLoopback) {
    NetworkSocket socket =
        stream
            ? StreamSocket.create(network, currentProcess(), ipv6)
            : new UdpSocket(network, currentProcess(), ipv6);
    socket.setOption(SOL_SOCKET, SO_REUSEADDR, reuse ? 1 : 0);
    return files.open(socket);
  }

  @Override
  public void bind(FileDescriptor file, boolean ipv6, boolean exclusive, InetAddress host, int port)
      throws IOException {
    checkBindResult(socket(file).bind(host, port));
  }

  @Override
  public void listen(FileDescriptor file, int backlog) throws IOException {
    checkBindResult(streamSocket(file).listen(backlog));
  }

  @Override
  public int connect(boolean ipv6, FileDescriptor file, InetAddress host, int port)
      throws IOException {
    InetSocketAddress to = new InetSocketAddress(host, port);
    if (descriptor(file) instanceof UdpSocket datagrams) {
      checkHostReachable(datagrams.connect(to), host);
      return 1;
    }
    checkHostReachable(streamSocket(file).connect(to), host);
    return UNAVAILABLE;
  }

  @Override
  public boolean pollConnect(FileDescriptor file, long timeoutMillis) throws IOException {
    StreamSocket socket = streamSocket(file);
    return JavaWaits.await(socket, POLLOUT, timeoutMillis) != 0 && finishConnect(socket);
  }

  @Override
  public void checkConnect(int file) throws IOException {
    finishConnect((StreamSocket) files.get(file));
  }

  /** Returns whether the socket is connected. Throws if a refusal has not been reported yet. */
  private static boolean finishConnect(StreamSocket socket) throws ConnectException {
    int error = socket.isRefused() ? socket.takeError() : 0;
    if (error != 0) {
      throw new ConnectException(Errno.message(error));
    }
    return socket.isConnected();
  }

  /** Accepts a pending connection and stores its descriptor in {@code accepted}; null if none. */
  private @Nullable StreamSocket accept(FileDescriptor file, FileDescriptor accepted)
      throws IOException {
    StreamSocket listener = streamSocket(file);
    if (!listener.isListening() && !listener.isClosed()) {
      throw socketException(Errno.EINVAL);
    }
    StreamSocket next = listener.accept();
    if (next != null) {
      Jdk.setFd(accepted, files.open(next));
    }
    return next;
  }

  @Override
  public int accept(
      FileDescriptor file, FileDescriptor accepted, @Nullable InetSocketAddress[] remote)
      throws IOException {
    StreamSocket next = accept(file, accepted);
    if (next == null) {
      return UNAVAILABLE;
    }
    remote[0] = next.remote();
    return 1;
  }

  @Override
  public void shutdown(FileDescriptor file, int how) throws IOException {
    int result = streamSocket(file).shutdown(how != 1, how != 0);
    if (result != -Errno.ENOTCONN) { // The peer may have just closed the connection.
      check(result);
    }
  }

  @Override
  public int localPort(FileDescriptor file) throws IOException {
    return socket(file).local().getPort();
  }

  @Override
  public InetAddress localHost(FileDescriptor file) throws IOException {
    return socket(file).local().getAddress();
  }

  private InetSocketAddress requireRemoteAddress(FileDescriptor file) throws IOException {
    InetSocketAddress remote = socket(file).remote();
    if (remote == null) {
      throw socketException(Errno.ENOTCONN);
    }
    return remote;
  }

  @Override
  public int remotePort(FileDescriptor file) throws IOException {
    return requireRemoteAddress(file).getPort();
  }

  @Override
  public InetAddress remoteHost(FileDescriptor file) throws IOException {
    return requireRemoteAddress(file).getAddress();
  }

  @Override
  public int option(FileDescriptor file, boolean mayNeedConversion, int level, int name)
      throws IOException {
    return socket(file).getOption(level, name);
  }

  @Override
  public void setOption(
      FileDescriptor file, boolean mayNeedConversion, int level, int name, int value, boolean ipv6)
      throws IOException {
    socket(file).setOption(level, name, value);
    String ignored = value == 0 ? null : IgnoredSocketOptions.describe(socket(file), level, name);
    if (ignored != null) {
      currentProcess().reportIgnored(ignored);
    }
  }

  @Override
  public int linuxOption(int file, String name) throws IOException {
    int[] option = linuxOption(name);
    return ((NetworkSocket) files.get(file)).getOption(option[0], option[1]);
  }

  @Override
  public void setLinuxOption(int file, int value, String name) throws IOException {
    int[] option = linuxOption(name);
    ((NetworkSocket) files.get(file)).setOption(option[0], option[1], value);
  }

  /** Returns the level and number of the socket option that a native getter or setter accesses. */
  private static int[] linuxOption(String method) {
    return Objects.requireNonNull(
        LINUX_OPTIONS.get(method.substring(ACCESSOR_PREFIX_LENGTH)), method);
  }

  @Override
  public boolean linuxFlag(int file, String name) throws IOException {
    return linuxOption(file, name) != 0;
  }

  @Override
  public void setLinuxFlag(int file, boolean value, String name) throws IOException {
    setLinuxOption(file, value ? 1 : 0, name);
  }

  // Unix domain sockets. Internally, each path maps to a port in a separate table.

  @Override
  public int unixSocket() {
    return files.open(StreamSocket.createUnix(network, currentProcess()));
  }

  @Override
  public void bind(FileDescriptor file, byte[] path) throws IOException {
    checkBindResult(network.unixPaths().bind(streamSocket(file), path));
  }

  @Override
  public int connect(FileDescriptor file, byte[] path) throws IOException {
    int error = network.unixPaths().connect(streamSocket(file), path);
    if (error == -Errno.ECONNREFUSED) {
      throw new ConnectException(Errno.message(error));
    }
    check(error);
    return UNAVAILABLE;
  }

  @Override
  public int accept(FileDescriptor file, FileDescriptor accepted, Object[] path)
      throws IOException {
    StreamSocket next = accept(file, accepted);
    if (next == null) {
      return UNAVAILABLE;
    }
    path[0] = network.unixPaths().pathOf(next.remote());
    return 1;
  }

  @Override
  public byte[] localPath(FileDescriptor file) throws IOException {
    return network.unixPaths().pathOf(streamSocket(file).local());
  }

  // Data transfer.

  @Override
  public int read(FileDescriptor file, long address, int length) throws IOException {
    return read(descriptor(file), address, length);
  }

  @Override
  public int write(FileDescriptor file, long address, int length) throws IOException {
    return write(descriptor(file), address, length);
  }

  private static int read(Descriptor from, long address, int length) throws IOException {
    if (from instanceof UdpSocket datagrams) {
      return receive(datagrams, address, length, _ -> {});
    }
    ByteBuffer data = ByteBuffer.allocate(Math.min(length, from.available()));
    int count = from.read(data);
    if (count == -Errno.ECONNRESET) {
      throw Jdk.connectionReset();
    }
    if (count == -Errno.EAGAIN) {
      return UNAVAILABLE;
    }
    check(count);
    if (count > 0 && from instanceof NetworkSocket && Hooks.isSimulated()) {
      JavaThreadScheduler.current().process().backoff().onNetworkRead();
    }
    NativeMemory.write(address, data.array(), 0, count);
    return count == 0 && length > 0 ? -1 : count;
  }

  private static int write(Descriptor to, long address, int length) throws IOException {
    if (to instanceof UdpSocket datagrams) {
      return send(datagrams, address, length, null);
    }
    ByteBuffer data = ByteBuffer.wrap(NativeMemory.read(address, length));
    JavaSiteMonitor sites =
        to.owner() instanceof JavaProcess process ? process.siteMonitor() : null;
    int count =
        sites != null && to instanceof StreamSocket socket
            ? sites.send(socket, data)
            : to.write(data);
    if (count < 0 && count != -Errno.EAGAIN) {
      throw new IOException(Errno.message(count));
    }
    return count < 0 ? UNAVAILABLE : count;
  }

  /** Reads or writes one native buffer, and returns the byte count or a negative status. */
  private interface Transfer {
    int apply(long address, int length) throws IOException;
  }

  /**
   * Transfers the buffers of an iovec array in order, and stops at the first short transfer. See
   * readv(2).
   */
  private static long transfer(long iovecs, int count, Transfer transfer) throws IOException {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      long entry = iovecs + 2L * IOVEC_FIELD_BYTES * i;
      int length = Math.toIntExact(Jdk.getLong(entry + IOVEC_FIELD_BYTES));
      int transferred = length == 0 ? 0 : transfer.apply(Jdk.getLong(entry), length);
      if (transferred < 0) {
        return sum == 0 ? transferred : sum;
      }
      sum += transferred;
      if (transferred < length) {
        return sum;
      }
    }
    return sum;
  }

  @Override
  public long readv(FileDescriptor file, long address, int count) throws IOException {
    Descriptor descriptor = descriptor(file);
    return transfer(address, count, (from, length) -> read(descriptor, from, length));
  }

  @Override
  public long writev(FileDescriptor file, long address, int count) throws IOException {
    Descriptor descriptor = descriptor(file);
    return transfer(address, count, (from, length) -> write(descriptor, from, length));
  }

  @Override
  public int available(FileDescriptor file) throws IOException {
    return descriptor(file).available();
  }

  @Override
  public int sendUrgent(FileDescriptor file, byte data) throws IOException {
    return streamSocket(file).sendUrgent(data);
  }

  @Override
  public boolean discardUrgent(FileDescriptor file) {
    return false;
  }

  // Datagrams.

  @Override
  public int receive(
      FileDescriptor file, long address, int length, long sender, boolean isConnected)
      throws IOException {
    return receive(
        udpSocket(file),
        address,
        length,
        from -> {
          if (sender != 0) {
            NativeAddress.write(sender, from);
          }
        });
  }

  private static int receive(
      UdpSocket from, long address, int length, Consumer<InetSocketAddress> sender)
      throws IOException {
    ByteBuffer data = ByteBuffer.allocate(Math.min(length, from.available()));
    int count = from.receive(data, sender);
    if (count == -Errno.EAGAIN) {
      return UNAVAILABLE;
    }
    checkPortReachable(count);
    check(count);
    NativeMemory.write(address, data.array(), 0, count);
    return count;
  }

  private static int send(UdpSocket from, long address, int length, @Nullable InetSocketAddress to)
      throws IOException {
    int count = from.send(ByteBuffer.wrap(NativeMemory.read(address, length)), to);
    checkPortReachable(count);
    checkHostReachable(count, to == null ? null : to.getAddress());
    return count;
  }

  /** Throws a PortUnreachableException if the result is ECONNREFUSED. */
  private static void checkPortReachable(int result) throws PortUnreachableException {
    if (result == -Errno.ECONNREFUSED) {
      throw new PortUnreachableException();
    }
  }

  @Override
  public int send(FileDescriptor file, long address, int length, long target, int targetLength)
      throws IOException {
    return send(
        udpSocket(file),
        address,
        length,
        target == 0 ? null : NativeAddress.read(target, targetLength));
  }

  @Override
  public void disconnect(FileDescriptor file, boolean ipv6) throws IOException {
    udpSocket(file).disconnect();
  }

  private static InetAddress ipv4Address(int address) throws IOException {
    return InetAddress.getByAddress(ByteBuffer.allocate(4).putInt(address).array());
  }

  @Override
  public int joinOrDrop(
      boolean joins, FileDescriptor file, int group, int networkInterface, int source)
      throws IOException {
    check(
        udpSocket(file)
            .setMembership(joins, ipv4Address(group), source == 0 ? null : ipv4Address(source)));
    return 0;
  }

  @Override
  public int joinOrDrop(
      boolean joins,
      FileDescriptor file,
      byte[] group,
      int networkInterface,
      byte @Nullable [] source)
      throws IOException {
    check(
        udpSocket(file)
            .setMembership(
                joins,
                Inet6Address.getByAddress(group),
                source == null ? null : Inet6Address.getByAddress(source)));
    return 0;
  }

  @Override
  public void setMulticastHost(FileDescriptor file, int host) throws IOException {
    socket(file).setOption(IPPROTO_IP, IP_MULTICAST_IF, host);
  }

  @Override
  public int multicastHost(FileDescriptor file) throws IOException {
    return socket(file).getOption(IPPROTO_IP, IP_MULTICAST_IF);
  }

  @Override
  public void setMulticastIndex(FileDescriptor file, int index) throws IOException {
    socket(file).setOption(IPPROTO_IPV6, IPV6_MULTICAST_IF, index);
  }

  @Override
  public int multicastIndex(FileDescriptor file) throws IOException {
    return socket(file).getOption(IPPROTO_IPV6, IPV6_MULTICAST_IF);
  }

  // Pipes and eventfd.

  @Override
  public long pipe(boolean blocking) {
    PipeEnd source = PipeEnd.create(currentProcess());
    return (long) files.open(source) << Integer.SIZE | files.open(source.writeEnd());
  }

  @Override
  public int writeOne(int file, byte data) throws IOException {
    int count = files.get(file).write(ByteBuffer.wrap(new byte[] {data}));
    if (count == -Errno.EPIPE) {
      throw new IOException(Errno.message(count));
    }
    return count < 0 ? UNAVAILABLE : count;
  }

  @Override
  public boolean drain(int file) throws IOException {
    return files.get(file) instanceof EventFd counter
        ? counter.clear()
        : ((PipeEnd) files.get(file)).drain(Integer.MAX_VALUE) > 0;
  }

  @Override
  public int drainOne(int file) throws IOException {
    int count = ((PipeEnd) files.get(file)).drain(1);
    return count == 0 ? UNAVAILABLE : count;
  }

  @Override
  public int eventfd() {
    return files.open(new EventFd(currentProcess(), 0, /* isSemaphore= */ false));
  }

  @Override
  public int signalEventfd(int file) throws IOException {
    ((EventFd) files.get(file)).increment();
    return IOVEC_FIELD_BYTES;
  }

  // Polling and epoll.

  @Override
  public int poll(FileDescriptor file, int events, long timeoutMillis) throws IOException {
    return JavaWaits.await(descriptor(file), events, timeoutMillis);
  }

  @Override
  public int epollCreate() {
    return files.open(new JavaSelector(currentProcess()));
  }

  @Override
  public int epollCtl(int selector, int operation, int file, int events) {
    Descriptor descriptor = files.find(file);
    return descriptor != null && files.find(selector) instanceof JavaSelector epoll
        ? -epoll.control(operation, file, descriptor, events, file)
        : Errno.EBADF;
  }

  @Override
  public int epollWait(int selector, long address, int maxEvents, int timeoutMillis)
      throws IOException {
    JavaSelector epoll = (JavaSelector) files.get(selector);
    return JavaWaits.await(epoll, POLLIN, timeoutMillis) == 0
        ? 0
        : epoll.copyEvents(address, maxEvents);
  }

  @Override
  public void park(int file, int events, long nanos) {
    Descriptor descriptor = files.find(file);
    if (descriptor != null) {
      JavaWaits.park(descriptor, events, nanos);
    }
  }

  @Override
  public void wake(int file) {
    Descriptor descriptor = files.find(file);
    if (descriptor != null) {
      descriptor.notifyWatchers(POLLHUP);
    }
  }

  @Override
  public @Nullable Object defaultGroup() {
    return files.defaultGroups().get(currentProcess().name());
  }

  @Override
  public void setDefaultGroup(Object group) {
    files.defaultGroups().put(currentProcess().name(), group);
  }

  // Closing.

  @Override
  public void preClose(FileDescriptor file) throws IOException {
    descriptor(file).close();
  }

  @Override
  public void close(int file) {
    files.close(file);
  }
}
