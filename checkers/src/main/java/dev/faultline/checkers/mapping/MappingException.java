package dev.faultline.checkers.mapping;

import java.io.IOException;

/** Signals a malformed mapping. The message names the file, the place and what to write there. */
public final class MappingException extends IOException {
  private static final long serialVersionUID = 1L;

  MappingException(String message) {
    super(message);
  }
}
