package dev.faultline.junit;

/**
 * Thrown when a cluster cannot be started, because this machine lacks a prerequisite or the nodes
 * did not become ready. The message suggests a remedy. Nothing is left running.
 */
public final class NotReadyException extends RuntimeException {

  NotReadyException(String message, Throwable cause) {
    super(message, cause);
  }
}
