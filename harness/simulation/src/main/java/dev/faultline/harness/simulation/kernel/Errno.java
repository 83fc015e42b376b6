package dev.faultline.harness.simulation.kernel;

import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.Map;

/** Linux error numbers. An emulated call that fails returns the negated value. See errno(3). */
public final class Errno {

  public static final int EPERM = 1;
  public static final int ENOENT = 2;
  public static final int ESRCH = 3;
  public static final int EINTR = 4;
  public static final int EIO = 5;
  public static final int ENXIO = 6;
  public static final int E2BIG = 7;
  public static final int EBADF = 9;
  public static final int ECHILD = 10;
  public static final int EAGAIN = 11;
  public static final int ENOMEM = 12;
  public static final int EACCES = 13;
  public static final int EFAULT = 14;
  public static final int EBUSY = 16;
  public static final int EEXIST = 17;
  public static final int EXDEV = 18;
  public static final int ENODEV = 19;
  public static final int ENOTDIR = 20;
  public static final int EISDIR = 21;
  public static final int EINVAL = 22;
  public static final int EMFILE = 24;
  public static final int ENOTTY = 25;
  public static final int EFBIG = 27;
  public static final int ENOSPC = 28;
  public static final int ESPIPE = 29;
  public static final int EROFS = 30;
  public static final int EPIPE = 32;
  public static final int ERANGE = 34;
  public static final int EDEADLK = 35;
  public static final int ENAMETOOLONG = 36;
  public static final int ENOSYS = 38;
  public static final int ENOTEMPTY = 39;
  public static final int ELOOP = 40;
  public static final int EIDRM = 43;
  public static final int ENODATA = 61;
  public static final int ENOTSOCK = 88;
  public static final int EDESTADDRREQ = 89;
  public static final int EMSGSIZE = 90;
  public static final int EPROTOTYPE = 91;
  public static final int ENOPROTOOPT = 92;
  public static final int EPROTONOSUPPORT = 93;
  public static final int EOPNOTSUPP = 95;
  public static final int EAFNOSUPPORT = 97;
  public static final int EADDRINUSE = 98;
  public static final int EADDRNOTAVAIL = 99;
  public static final int ENETUNREACH = 101;
  public static final int ECONNABORTED = 103;
  public static final int ECONNRESET = 104;
  public static final int EISCONN = 106;
  public static final int ENOTCONN = 107;
  public static final int ETIMEDOUT = 110;
  public static final int ECONNREFUSED = 111;
  public static final int EHOSTUNREACH = 113;
  public static final int EALREADY = 114;
  public static final int EINPROGRESS = 115;
  public static final int ECANCELED = 125;

  private static final Map<Integer, String> MESSAGES = new LinkedHashMap<>();

  static {
    MESSAGES.put(ENOENT, "No such file or directory");
    MESSAGES.put(EIO, "Input/output error");
    MESSAGES.put(EBADF, "Bad file descriptor");
    MESSAGES.put(EAGAIN, "Resource temporarily unavailable");
    MESSAGES.put(EACCES, "Permission denied");
    MESSAGES.put(EEXIST, "File exists");
    MESSAGES.put(EINVAL, "Invalid argument");
    MESSAGES.put(EPIPE, "Broken pipe");
    MESSAGES.put(EDESTADDRREQ, "Destination address required");
    MESSAGES.put(EMSGSIZE, "Message too long");
    MESSAGES.put(EADDRINUSE, "Address already in use");
    MESSAGES.put(EADDRNOTAVAIL, "Cannot assign requested address");
    MESSAGES.put(ECONNRESET, "Connection reset by peer");
    MESSAGES.put(EISCONN, "Transport endpoint is already connected");
    MESSAGES.put(ENOTCONN, "Transport endpoint is not connected");
    MESSAGES.put(ETIMEDOUT, "Connection timed out");
    MESSAGES.put(ECONNREFUSED, "Connection refused");
    MESSAGES.put(EHOSTUNREACH, "No route to host");
  }

  private Errno() {}

  /** Returns the name of an error number, which may be negated, such as {@code ENOENT}. */
  public static String name(int error) {
    return Names.BY_NUMBER.getOrDefault(Math.abs(error), "errno " + Math.abs(error));
  }

  /** The names of the constants above. They are collected only if a run logs its calls. */
  private static final class Names {
    static final Map<Integer, String> BY_NUMBER = new LinkedHashMap<>();

    static {
      try {
        for (Field each : Errno.class.getFields()) {
          BY_NUMBER.put(each.getInt(null), each.getName());
        }
      } catch (IllegalAccessException e) {
        throw new LinkageError(e.getMessage(), e);
      }
    }
  }

  /** Returns the message for an error number, which may be negated. See strerror(3). */
  public static String message(int error) {
    int number = Math.abs(error);
    return MESSAGES.getOrDefault(number, "Unknown error " + number);
  }
}
