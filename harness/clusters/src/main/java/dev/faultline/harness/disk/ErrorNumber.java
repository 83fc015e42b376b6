package dev.faultline.harness.disk;

import com.google.common.collect.ImmutableMap;
import com.sun.jna.LastErrorException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotLinkException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps Java exceptions to Linux errno values ({@code asm-generic/errno.h}). Java keeps only the
 * localized error message, so the number is recovered by matching it against strerror(3).
 */
final class ErrorNumber {

  static final int EIO = 5;
  static final int ENOSPC = 28;
  static final int EOPNOTSUPP = 95;

  private static final int ENOSYS = 38;
  private static final int MAX_ERRNO = 133;

  private static final Map<String, Integer> ERRNO_BY_MESSAGE = buildErrnoByMessage();

  private ErrorNumber() {}

  private static Map<String, Integer> buildErrnoByMessage() {
    ImmutableMap.Builder<String, Integer> numbers = ImmutableMap.builder();
    for (int number = 1; number <= MAX_ERRNO; number++) {
      numbers.put(FuseMount.LibC.INSTANCE.strerror(number), number);
    }
    return numbers.buildKeepingLast();
  }

  static int of(Exception error) {
    return switch (error) {
      case LastErrorException known -> known.getErrorCode();
      case NoSuchFileException _ -> 2;
      case AccessDeniedException _ -> 13;
      case FileAlreadyExistsException _ -> 17;
      case NotLinkException _ -> 22;
      case DirectoryNotEmptyException _ -> 39;
      case UnsupportedOperationException _ -> ENOSYS;
      case FileSystemException failure -> of(failure.getReason());
      default -> of(error.getMessage());
    };
  }

  private static int of(@Nullable String strerrorMessage) {
    return strerrorMessage == null ? EIO : ERRNO_BY_MESSAGE.getOrDefault(strerrorMessage, EIO);
  }
}
