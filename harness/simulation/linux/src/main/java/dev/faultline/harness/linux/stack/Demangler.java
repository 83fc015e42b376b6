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
  private static final int PREFIX = 2;

  private final String symbol;
  private int at = PREFIX;

  private Demangler(String symbol) {
    this.symbol = symbol;
  }

  static String demangle(String symbol) {
    try {
      if (symbol.startsWith("_Z")) {
        return new Demangler(symbol).itaniumName();
      }
      if (symbol.startsWith("_R")) {
        return new Demangler(symbol).rustPath();
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
      return symbol;
    }
    // Compilers name the parts and copies of a function "f.cold" or "f.isra.0".
    return symbol.replaceFirst("(?<=.)[.@].*", "");
  }

  private char peek() {
    return at < symbol.length() ? symbol.charAt(at) : '\0';
  }

  private char next() {
    return symbol.charAt(at++);
  }

  private boolean accept(char expected) {
    boolean isNext = peek() == expected;
    at += isNext ? 1 : 0;
    return isNext;
  }

  private void skipPast(char end) {
    while (next() != end) {
      // The condition advances.
    }
  }

  /** Reads a decimal length, and that many characters. Rust's v0 may put {@code _} between. */
  private String identifier(boolean hasSeparator) {
    int start = at;
    if (!accept('0')) {
      while (Character.isDigit(peek())) {
        at++;
      }
    }
    int length = Integer.parseInt(symbol, start, at, 10);
    if (hasSeparator) {
      accept('_');
    }
    at += length;
    return symbol.substring(at - length, at);
  }

  // The Itanium C++ ABI, section 5.1.

  private String itaniumName() {
    if (accept('Z')) { // A lambda or a local class, which is named after the enclosing function.
      return itaniumName() + "::{local}";
    }
    boolean isNested = accept('N');
    while (isNested && "rVKRO".indexOf(peek()) >= 0) {
      at++;
    }
    List<String> parts = new ArrayList<>();
    do {
      readItaniumPart(parts);
    } while (isNested ? !accept('E') : parts.isEmpty() || parts.equals(List.of("std")));
    if (parts.getLast().matches("h\\p{XDigit}{16}")) { // Rust's hash changes with each build.
      parts.removeLast();
      parts.replaceAll(Demangler::unescapeRust);
    }
    return String.join("::", parts);
  }

  private void readItaniumPart(List<String> parts) {
    if (Character.isDigit(peek())) {
      String name = identifier(false);
      parts.add(name.startsWith("_GLOBAL__N") ? "(anonymous namespace)" : name);
      return;
    }
    char code = next();
    switch (code) {
      case 'L' -> {} // Internal linkage.
      case 'B' -> identifier(false); // An ABI tag.
      case 'I' -> skipItaniumArguments();
      case 'S' -> {
        at++;
        parts.add("std");
      }
      case 'C', 'D' -> {
        at++;
        parts.add((code == 'D' ? "~" : "") + parts.get(parts.size() - 1));
      }
      default -> {
        if (!Character.isLowerCase(code)) {
          throw new IllegalArgumentException(symbol);
        }
        parts.add(code == 'c' && peek() == 'l' ? "operator()" : "operator");
        at++;
      }
    }
  }

  /** Skips past the {@code E} that ends a list of template arguments. */
  private void skipItaniumArguments() {
    while (!accept('E')) {
      if (Character.isDigit(peek())) {
        identifier(false);
        continue;
      }
      switch (next()) {
        case 'I', 'J', 'N', 'F', 'X', 'Z' -> skipItaniumArguments();
        case 'L' -> skipItaniumLiteral();
        case 'A', 'T' -> skipPast('_');
        case 'D' -> at++;
        case 'U' -> { // A lambda or an unnamed type, and its number.
          if (next() == 'l') {
            skipItaniumArguments();
          }
          skipPast('_');
        }
        case 'S' -> {
          if (Character.isLowerCase(peek())) {
            at++;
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
      identifier(false);
    } else if (accept('N')) {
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

  private String rustPath() {
    char code = next();
    return switch (code) {
      case 'C' -> rustIdentifier();
      case 'N' -> {
        boolean isClosure = Character.isUpperCase(next());
        String parent = rustPath();
        String name = rustIdentifier();
        yield isClosure ? parent + "::{closure}" : name.isEmpty() ? parent : parent + "::" + name;
      }
      case 'M', 'X', 'Y' -> { // An impl, which is named after its type.
        if (code != 'Y') {
          skipTagged('s');
          rustPath();
        }
        String type = rustType();
        String trait = code == 'M' ? "" : rustPath();
        yield type.isEmpty() ? trait : type;
      }
      case 'I' -> {
        String path = rustPath();
        skipRustTypes();
        yield path;
      }
      case 'B' -> rustBackReference();
      default -> throw new IllegalArgumentException(symbol);
    };
  }

  /** Reads a type or a generic argument. Returns its path, or empty if it has none. */
  private String rustType() {
    if ("CNMXYIB".indexOf(peek()) >= 0) {
      return rustPath();
    }
    switch (next()) {
      case 'R', 'Q', 'P', 'O', 'S' -> {
        skipTagged('L');
        return rustType();
      }
      case 'L' -> skipPast('_');
      case 'K' -> skipRustConstant();
      case 'A' -> {
        rustType();
        skipRustConstant();
      }
      case 'T' -> skipRustTypes();
      case 'F' -> {
        skipTagged('G');
        accept('U');
        if (accept('K') && !accept('C')) {
          identifier(true);
        }
        skipRustTypes();
        rustType();
      }
      case 'D' -> {
        skipTagged('G');
        while (!accept('E')) {
          rustPath();
          while (accept('p')) {
            identifier(true);
            rustType();
          }
        }
        skipTagged('L');
      }
      default -> {} // A basic type.
    }
    return "";
  }

  private void skipRustTypes() {
    while (!accept('E')) {
      rustType();
    }
  }

  private void skipRustConstant() {
    if (!accept('p')) {
      skipPast('_');
    }
  }

  private String rustIdentifier() {
    skipTagged('s');
    accept('u');
    return identifier(true);
  }

  /** Skips an optional base-62 number that begins with {@code tag}. */
  private void skipTagged(char tag) {
    if (accept(tag)) {
      skipPast('_');
    }
  }

  private String rustBackReference() {
    int start = at - 1;
    int position = -1;
    for (char digit = next(); digit != '_'; digit = next()) {
      int value = Character.digit(digit, 36) + (Character.isUpperCase(digit) ? 26 : 0);
      position = Math.max(position, 0) * 62 + value;
    }
    // The copy ends before the reference, so that a cycle of references cannot recurse forever.
    Demangler earlier = new Demangler(symbol.substring(0, start));
    earlier.at = PREFIX + position + 1;
    return earlier.rustType();
  }
}
