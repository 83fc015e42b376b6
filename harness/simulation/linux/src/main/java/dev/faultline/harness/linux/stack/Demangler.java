package dev.faultline.harness.linux.stack;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Extracts the qualified name of a function from a C++ or Rust symbol, and omits parameters and
 * template arguments. It reads the Itanium C++ ABI's mangling, which Rust's legacy scheme extends,
 * and Rust's v0 scheme (RFC 2603). A symbol that it cannot read is returned unchanged.
 */
final class Demangler {

  /** The escapes of Rust's legacy scheme. */
  private static final ImmutableMap<String, String> RUST_ESCAPES =
      ImmutableMap.<String, String>builder()
          .put("$LT$", "<")
          .put("$GT$", ">")
          .put("$LP$", "(")
          .put("$RP$", ")")
          .put("$RF$", "&")
          .put("$BP$", "*")
          .put("$C$", ",")
          .put("$u20$", " ")
          .put("$u5b$", "[")
          .put("$u5d$", "]")
          .put("$u7b$", "{")
          .put("$u7d$", "}")
          .put("..", "::")
          .buildOrThrow();

  /** The length of {@code _Z} and {@code _R}. */
  private static final int PREFIX_LENGTH = 2;

  private final String symbol;
  private int cursor = PREFIX_LENGTH;

  private Demangler(String symbol) {
    this.symbol = symbol;
  }

  static String demangle(String symbol) {
    try {
      if (symbol.startsWith("_Z")) {
        return new Demangler(symbol).readItaniumName();
      }
      if (symbol.startsWith("_R")) {
        return new Demangler(symbol).readRustPath();
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
      return symbol;
    }
    // Compilers name the parts and copies of a function "f.cold" or "f.isra.0".
    return symbol.replaceFirst("(?<=.)[.@].*", "");
  }

  private char peek() {
    return cursor < symbol.length() ? symbol.charAt(cursor) : '\0';
  }

  private char next() {
    return symbol.charAt(cursor++);
  }

  private boolean consumeIfNext(char expected) {
    boolean isNext = peek() == expected;
    cursor += isNext ? 1 : 0;
    return isNext;
  }

  private void skipPast(char end) {
    while (next() != end) {
      // The condition advances.
    }
  }

  /** Reads a decimal length, and that many characters. Rust's v0 may put {@code _} between. */
  private String readIdentifier(boolean hasSeparator) {
    int start = cursor;
    if (!consumeIfNext('0')) {
      while (Character.isDigit(peek())) {
        cursor++;
      }
    }
    int length = Integer.parseInt(symbol, start, cursor, 10);
    if (hasSeparator) {
      consumeIfNext('_');
    }
    cursor += length;
    return symbol.substring(cursor - length, cursor);
  }

  // The Itanium C++ ABI, section 5.1.

  private String readItaniumName() {
    if (consumeIfNext(
        'Z')) { // A lambda or a local class, which is named after the enclosing function.
      return readItaniumName() + "::{local}";
    }
    boolean isNested = consumeIfNext('N');
    while (isNested && "rVKRO".indexOf(peek()) >= 0) {
      cursor++;
    }
    List<String> parts = new ArrayList<>();
    do {
      readItaniumPart(parts);
    } while (isNested ? !consumeIfNext('E') : parts.isEmpty() || parts.equals(List.of("std")));
    if (parts.getLast().matches("h\\p{XDigit}{16}")) { // Rust's hash changes with each build.
      parts.removeLast();
      parts.replaceAll(Demangler::unescapeRust);
    }
    return String.join("::", parts);
  }

  private void readItaniumPart(List<String> parts) {
    if (Character.isDigit(peek())) {
      String name = readIdentifier(false);
      parts.add(name.startsWith("_GLOBAL__N") ? "(anonymous namespace)" : name);
      return;
    }
    char code = next();
    switch (code) {
      case 'L' -> {} // Internal linkage.
      case 'B' -> readIdentifier(false); // An ABI tag.
      case 'I' -> skipItaniumArguments();
      case 'S' -> {
        cursor++;
        parts.add("std");
      }
      case 'C', 'D' -> {
        cursor++;
        parts.add((code == 'D' ? "~" : "") + parts.get(parts.size() - 1));
      }
      default -> {
        if (!Character.isLowerCase(code)) {
          throw new IllegalArgumentException(symbol);
        }
        parts.add(code == 'c' && peek() == 'l' ? "operator()" : "operator");
        cursor++;
      }
    }
  }

  /** Skips past the {@code E} that ends a list of template arguments. */
  private void skipItaniumArguments() {
    while (!consumeIfNext('E')) {
      if (Character.isDigit(peek())) {
        readIdentifier(false);
        continue;
      }
      switch (next()) {
        case 'I', 'J', 'N', 'F', 'X', 'Z' -> skipItaniumArguments();
        case 'L' -> skipItaniumLiteral();
        case 'A', 'T' -> skipPast('_');
        case 'D' -> cursor++;
        case 'U' -> { // A lambda or an unnamed type, and its number.
          if (next() == 'l') {
            skipItaniumArguments();
          }
          skipPast('_');
        }
        case 'S' -> {
          if (Character.isLowerCase(peek())) {
            cursor++;
          } else {
            skipPast('_');
          }
        }
        default -> {} // A built-in type or a qualifier.
      }
    }
  }

  private void skipItaniumLiteral() {
    if (Character.isDigit(peek())) {
      readIdentifier(false);
    } else if (consumeIfNext('N')) {
      skipItaniumArguments();
    }
    skipPast('E');
  }

  private static String unescapeRust(String part) {
    String text = part.startsWith("_$") ? part.substring(1) : part;
    for (Map.Entry<String, String> escape : RUST_ESCAPES.entrySet()) {
      text = text.replace(escape.getKey(), escape.getValue());
    }
    return text;
  }

  // Rust's v0 scheme.

  private String readRustPath() {
    char code = next();
    return switch (code) {
      case 'C' -> readRustIdentifier();
      case 'N' -> {
        boolean isClosure = Character.isUpperCase(next());
        String parent = readRustPath();
        String name = readRustIdentifier();
        yield isClosure ? parent + "::{closure}" : name.isEmpty() ? parent : parent + "::" + name;
      }
      case 'M', 'X', 'Y' -> { // An impl, which is named after its type.
        if (code != 'Y') {
          skipTagged('s');
          readRustPath();
        }
        String type = readRustType();
        String trait = code == 'M' ? "" : readRustPath();
        yield type.isEmpty() ? trait : type;
      }
      case 'I' -> {
        String path = readRustPath();
        skipRustTypes();
        yield path;
      }
      case 'B' -> readRustBackReference();
      default -> throw new IllegalArgumentException(symbol);
    };
  }

  /** Reads a type or a generic argument. Returns its path, or empty if it has none. */
  private String readRustType() {
    if ("CNMXYIB".indexOf(peek()) >= 0) {
      return readRustPath();
    }
    switch (next()) {
      case 'R', 'Q', 'P', 'O', 'S' -> {
        skipTagged('L');
        return readRustType();
      }
      case 'L' -> skipPast('_');
      case 'K' -> skipRustConstant();
      case 'A' -> {
        readRustType();
        skipRustConstant();
      }
      case 'T' -> skipRustTypes();
      case 'F' -> {
        skipTagged('G');
        consumeIfNext('U');
        if (consumeIfNext('K') && !consumeIfNext('C')) {
          readIdentifier(true);
        }
        skipRustTypes();
        readRustType();
      }
      case 'D' -> {
        skipTagged('G');
        while (!consumeIfNext('E')) {
          readRustPath();
          while (consumeIfNext('p')) {
            readIdentifier(true);
            readRustType();
          }
        }
        skipTagged('L');
      }
      default -> {} // A basic type.
    }
    return "";
  }

  private void skipRustTypes() {
    while (!consumeIfNext('E')) {
      readRustType();
    }
  }

  private void skipRustConstant() {
    if (!consumeIfNext('p')) {
      skipPast('_');
    }
  }

  private String readRustIdentifier() {
    skipTagged('s');
    consumeIfNext('u');
    return readIdentifier(true);
  }

  /** Skips an optional base-62 number that begins with {@code tag}. */
  private void skipTagged(char tag) {
    if (consumeIfNext(tag)) {
      skipPast('_');
    }
  }

  private String readRustBackReference() {
    int start = cursor - 1;
    int position = -1;
    for (char digit = next(); digit != '_'; digit = next()) {
      int value = Character.digit(digit, 36) + (Character.isUpperCase(digit) ? 26 : 0);
      position = Math.max(position, 0) * 62 + value;
    }
    // The copy ends before the reference, so that a cycle of references cannot recurse forever.
    Demangler earlier = new Demangler(symbol.substring(0, start));
    earlier.cursor = PREFIX_LENGTH + position + 1;
    return earlier.readRustType();
  }
}
