package dev.faultline.harness.unmodified.hooks;

import java.io.FileDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The operating system interface that the JDK's sockets, channels and selectors call in a
 * simulation. Each method replaces a native JDK method and takes its parameters; {@link
 * dev.faultline.harness.unmodified.SocketPatch} has the mapping. Only methods with a timeout block.
 * The others return {@link #UNAVAILABLE} if they cannot complete immediately.
 */
public interface Kernel {

  /** The JDK's status code for an operation that would block (EAGAIN). */
  int UNAVAILABLE = -2;

  // Sockets.

  int socket(boolean ipv6, boolean stream, boolean reuseAddress, boolean fastLoopback);

  void bind(FileDescriptor file, boolean ipv6, boolean exclusive, InetAddress host, int port)
      throws IOException;

  void listen(FileDescriptor file, int backlog) throws IOException;

  /** Starts connecting a socket. Returns 1 if it is connected immediately. See connect(2). */
  int connect(boolean ipv6, FileDescriptor file, InetAddress host, int port) throws IOException;

  /** Waits for a connection attempt to finish, and returns whether the socket is connected. */
  boolean pollConnect(FileDescriptor file, long timeoutMillis) throws IOException;

  /** Throws the error of a failed connection attempt, if there is one. */
  void checkConnect(int file) throws IOException;

  /**
   * Accepts a pending connection into {@code accepted}, and returns 1 if there was one. See
   * accept(2).
   */
  int accept(FileDescriptor file, FileDescriptor accepted, @Nullable InetSocketAddress[] remote)
      throws IOException;

  /** Shuts down reading (0), writing (1) or both (2). See shutdown(2). */
  void shutdown(FileDescriptor file, int how) throws IOException;

  int localPort(FileDescriptor file) throws IOException;

  InetAddress localHost(FileDescriptor file) throws IOException;

  int remotePort(FileDescriptor file) throws IOException;

  InetAddress remoteHost(FileDescriptor file) throws IOException;

  int option(FileDescriptor file, boolean mayNeedConversion, int level, int name)
      throws IOException;

  void setOption(
      FileDescriptor file, boolean mayNeedConversion, int level, int name, int value, boolean ipv6)
      throws IOException;

  // Linux-specific socket options, identified by the name of the JDK's native method.

  int linuxOption(int file, String nativeMethodName) throws IOException;

  void setLinuxOption(int file, int value, String nativeMethodName) throws IOException;

  boolean linuxFlag(int file, String nativeMethodName) throws IOException;

  void setLinuxFlag(int file, boolean value, String nativeMethodName) throws IOException;

  // Unix domain sockets.

  int unixSocket() throws IOException;

  void bind(FileDescriptor file, byte[] path) throws IOException;

  int connect(FileDescriptor file, byte[] path) throws IOException;

  int accept(FileDescriptor file, FileDescriptor accepted, Object[] path) throws IOException;

  byte[] localPath(FileDescriptor file) throws IOException;

  // Data transfer to and from native memory.

  int read(FileDescriptor file, long address, int length) throws IOException;

  /** Reads into the {@code count} buffers of the iovec array at {@code address}. See readv(2). */
  long readv(FileDescriptor file, long address, int count) throws IOException;

  int write(FileDescriptor file, long address, int length) throws IOException;

  /** Writes from the {@code count} buffers of the iovec array at {@code address}. See writev(2). */
  long writev(FileDescriptor file, long address, int count) throws IOException;

  /** Returns the number of bytes available for reading, like the FIONREAD ioctl. */
  int available(FileDescriptor file) throws IOException;

  int sendUrgent(FileDescriptor file, byte data) throws IOException;

  boolean discardUrgent(FileDescriptor file) throws IOException;

  // Datagrams.

  int receive(
      FileDescriptor file,
      long address,
      int length,
      long senderSockaddrPointer,
      boolean isConnected)
      throws IOException;

  int send(
      FileDescriptor file, long address, int length, long targetSockaddrPointer, int targetLength)
      throws IOException;

  void disconnect(FileDescriptor file, boolean ipv6) throws IOException;

  /** Joins or leaves an IPv4 multicast group, and returns 0. A {@code source} of 0 means any. */
  int joinOrDrop(boolean joins, FileDescriptor file, int group, int networkInterface, int source)
      throws IOException;

  int joinOrDrop(
      boolean joins,
      FileDescriptor file,
      byte[] group,
      int networkInterface,
      byte @Nullable [] source)
      throws IOException;

  /** Sets IP_MULTICAST_IF: the IPv4 address of the interface for outgoing multicasts. */
  void setMulticastHost(FileDescriptor file, int host) throws IOException;

  int multicastHost(FileDescriptor file) throws IOException;

  /** Sets IPV6_MULTICAST_IF: the index of the interface for outgoing multicasts. */
  void setMulticastIndex(FileDescriptor file, int index) throws IOException;

  int multicastIndex(FileDescriptor file) throws IOException;

  // Pipes and eventfd.

  /**
   * Creates a pipe. Returns the read descriptor in the upper 32 bits and the write descriptor in
   * the lower 32. See pipe(2).
   */
  long pipe(boolean blocking) throws IOException;

  int writeOne(int file, byte data) throws IOException;

  /** Discards all pending data of a pipe or eventfd, and returns whether there was any. */
  boolean drain(int file) throws IOException;

  /** Discards one byte of a pipe. Returns 1, or {@code UNAVAILABLE} if the pipe is empty. */
  int drainOne(int file) throws IOException;

  int eventfd() throws IOException;

  /** Increments an eventfd's counter, and returns the number of bytes written. */
  int signalEventfd(int file) throws IOException;

  // Polling and epoll.

  /**
   * Waits up to {@code timeoutMillis} for one of {@code events}, and returns the ready events. See
   * poll(2).
   */
  int poll(FileDescriptor file, int events, long timeoutMillis) throws IOException;

  int epollCreate() throws IOException;

  /**
   * Adds (1), removes (2) or modifies (3) an entry of an epoll instance. Returns 0 or a positive
   * errno. See epoll_ctl(2).
   */
  int epollCtl(int selector, int operation, int file, int events);

  /**
   * Waits for events, writes them to native memory, and returns their number. See epoll_wait(2).
   */
  int epollWait(int selector, long address, int maxEvents, int timeoutMillis) throws IOException;

  /** Parks a virtual thread until {@code file} may be ready. The caller must then check again. */
  void park(int file, int events, long nanos);

  /** Wakes all threads that are waiting for {@code file}. */
  void wake(int file);

  /**
   * Returns the current process's default group for asynchronous channels, or null if none has been
   * set.
   */
  @Nullable Object defaultGroup();

  void setDefaultGroup(Object group);

  // Closing.

  /**
   * Closes the underlying object and wakes blocked threads, but keeps the descriptor number
   * reserved until they have returned.
   */
  void preClose(FileDescriptor file) throws IOException;

  void close(int file) throws IOException;
}
