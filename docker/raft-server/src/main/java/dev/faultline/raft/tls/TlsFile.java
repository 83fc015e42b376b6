package dev.faultline.raft.tls;

import dev.faultline.raft.tls.TlsFile.PemBlock;
import dev.faultline.raft.tls.TlsFile.TlsFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A PEM file, and the command-line option that named it, for error messages. */
public record TlsFile(String option, Path path) {

  List<PemBlock> read() throws TlsFileException {
    try {
      return PemBlock.read(Files.readString(path, StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException e) {
      throw error("there is no such file", e);
    } catch (AccessDeniedException e) {
      throw error("this process's user may not read it; change its owner or its mode", e);
    } catch (IOException e) {
      throw error("cannot be read: " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw error("damaged: " + e.getMessage(), e);
    }
  }

  TlsFileException error(String message) {
    return new TlsFileException(this + ": " + message);
  }

  private TlsFileException error(String message, Exception cause) {
    TlsFileException exception = error(message);
    exception.initCause(cause);
    return exception;
  }

  @Override
  public String toString() {
    return option + " " + path;
  }

  /** A block of a PEM file (RFC 7468): a label such as {@code CERTIFICATE}, and bytes. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record PemBlock(String label, byte[] bytes) {

    private static final int LINE_LENGTH = 64;

    private static final Pattern BLOCK =
        Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    static List<PemBlock> read(String text) {
      List<PemBlock> blocks = new ArrayList<>();
      Matcher block = BLOCK.matcher(text);
      while (block.find()) {
        String body = block.group(2);
        // The legacy format that predates RFC 7468 uses headers to describe an encrypted key, whose
        // bytes are unusable here.
        boolean hasHeaders = body.indexOf(':') >= 0;
        blocks.add(
            new PemBlock(
                hasHeaders ? "ENCRYPTED " + block.group(1) : block.group(1),
                hasHeaders ? new byte[0] : Base64.getMimeDecoder().decode(body)));
      }
      return blocks;
    }

    String text() {
      String body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(bytes);
      return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
  }

  public static final class TlsFileException extends IOException {

    TlsFileException(String message) {
      super(message);
    }
  }
}
