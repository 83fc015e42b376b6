package dev.faultline.results;

/**
 * Thrown when stored results are missing or malformed. The message is for the user: it names the
 * location and says what to do.
 */
public final class StoredResultsException extends RuntimeException {

  public StoredResultsException(String message) {
    super(message);
  }

  StoredResultsException(String message, Throwable cause) {
    super(message, cause);
  }
}
