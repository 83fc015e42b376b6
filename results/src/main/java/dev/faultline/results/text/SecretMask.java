package dev.faultline.results.text;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.logs.CrashMessage;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replaces secrets with {@code {secret}}. The writers of the terminal, JSON, Markdown, XML and HTML
 * all apply {@link #OUTPUT}. Checkers see the original text, so masking changes no verdict.
 * Thread-safe.
 *
 * <p>A secret that is a plain word or number is masked only as a whole word. If it is also a public
 * name, such as {@code postgres}, or is short and not declared, it is masked only in a URL or after
 * the name of a credential: masking it everywhere would ruin the output, and reveal the word.
 */
public final class SecretMask {
  /**
   * The mask of this process. It is global, as the terminal is, and changes nothing until a system
   * is loaded.
   */
  public static final SecretMask OUTPUT = new SecretMask();

  /**
   * Matches the password of a URL as group 1, even if the text is cut off there. The kind of a
   * crash has {@code #} in place of the slashes and the user.
   */
  public static final Pattern URL_PASSWORD =
      Pattern.compile(
          ":(?:(?:\\\\?/){2}[^\\s:/@\"\\[]{0,128}|#):"
              + "([^\\s/\"{}]{1,512}(?=@)|(?=[\\d#]*[a-zA-Z])[\\w#%]{4,512}(?=…|\\.{3}|\\z))");

  private static final Pattern NUMBERED_PLACEHOLDER = Pattern.compile("\\{secret-\\d+}");
  private static final String PLACEHOLDER = "{secret}";
  private static final Pattern WORD =
      Pattern.compile("(?s).{0,5}|[A-Za-z][a-z]{0,12}|[A-Z]{1,13}|[\\d.]{1,12}|[#-]+");
  private static final Pattern JSON_STRING = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")( ?:)?");
  private static final int MAX_LABEL_LENGTH = 40;
  private static final int MIN_UNDECLARED_LENGTH = 6;

  /** Matches a position within a word, or within a number such as a time or an address. */
  private static final Pattern WITHIN_WORD =
      Pattern.compile(
          "(?<=\\p{Alnum})(?<!\\\\[nrt])(?=\\p{Alnum})|(?<=\\d[-:.,])(?=\\d)|(?<=\\d)(?=[-:.,]\\d)");

  /** Words of Faultline's own commands, placeholders and histories. */
  private static final List<String> RESERVED_WORDS =
      List.of("faultline secret password env invoke ok fail info nemesis read write".split(" "));

  /**
   * The search patterns.
   *
   * @param forms the secrets that are masked anywhere, in all their encodings
   * @param label matches a text that ends with the name of a credential and a separator
   */
  private record Search(
      List<String> secrets, List<String> forms, SecretFragments fragments, Pattern label) {}

  private final Set<String> publicTexts = new ConcurrentSkipListSet<>();
  private final Set<String> secrets = new LinkedHashSet<>();
  private final Set<String> declared = new ConcurrentSkipListSet<>();
  private volatile @Nullable Search search;

  /**
   * Masks {@code values} from now on, as well as the password of any URL.
   *
   * @param credentialName a regular expression for the end of a credential's name
   */
  public synchronized void add(Collection<String> values, String credentialName) {
    if (secrets.addAll(values.stream().filter(value -> !value.isEmpty()).toList())
        || search == null) {
      List<String> forms =
          secrets.stream()
              .filter(secret -> secret.length() >= MIN_UNDECLARED_LENGTH)
              .flatMap(SecretMask::formsOf)
              .filter(WORD.asMatchPredicate().negate())
              .distinct()
              .toList();
      search =
          new Search(
              List.copyOf(secrets),
              forms,
              new SecretFragments(forms),
              Pattern.compile(credentialName + "(?:[\\\\\"']* ?[:=] ?[\\\\\"']*| [\\\\\"']*)\\z"));
    }
  }

  /** Masks {@code secret}, which has been {@linkplain #add added}, however short it is. */
  public void declare(String secret) {
    declared.add(secret);
  }

  /**
   * Keeps {@code text} readable wherever it occurs, because stored runs need it: a name, a path or
   * an option.
   */
  public void exempt(String text) {
    publicTexts.add(text);
  }

  /** Returns false if no text would be changed. */
  public boolean isActive() {
    return search != null;
  }

  /** Returns whether any secret is known, beyond the passwords of URLs. */
  public synchronized boolean hasSecrets() {
    return !secrets.isEmpty();
  }

  private static Stream<String> formsOf(String secret) {
    byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
    String json = JsonWriter.toString(Json.of(secret));
    String url = URLEncoder.encode(secret, StandardCharsets.UTF_8);
    String inCrash = CrashMessage.normalize(secret);
    return Stream.of(
        secret,
        url,
        url.replace("+", "%20"),
        json.substring(1, json.length() - 1),
        MarkupWriter.withEntities(secret),
        secret.replace("'", "''"),
        new String(bytes, StandardCharsets.ISO_8859_1), // Logs are masked as bytes.
        inCrash,
        MessageMask.apply(inCrash),
        MessageMask.apply(secret),
        CrashMessage.mask(url),
        CrashMessage.mask(base64From(bytes, 0)),
        base64From(bytes, 0),
        base64From(bytes, 1),
        base64From(bytes, 2));
  }

  /** Within a longer text, such as {@code user:password}, a secret has one of three alignments. */
  private static String base64From(byte[] bytes, int start) {
    return Base64.getEncoder()
        .withoutPadding()
        .encodeToString(Arrays.copyOfRange(bytes, start, bytes.length));
  }

  /** Returns {@code text} without secrets. It keeps its number of lines. */
  public String mask(String text) {
    return replace(text, find(text, true), _ -> PLACEHOLDER);
  }

  /** Masks consecutive lines together, because a secret may be wrapped across them. */
  public List<String> maskLines(List<String> lines) {
    String text = String.join("\n", lines);
    String masked = mask(text);
    return masked.equals(text) ? lines : masked.lines().toList();
  }

  /** Masks each string in a JSON text, which stays valid. */
  public String maskJson(String json) {
    return replaceInJson(json, numberedPlaceholders(), _ -> PLACEHOLDER);
  }

  /**
   * Returns a function like {@link #maskJson} that numbers the secrets, so that different values
   * stay different.
   */
  public UnaryOperator<String> numberingJsonMask() {
    UnaryOperator<String> placeholders = numberedPlaceholders();
    return json -> mask(json).equals(json) ? json : replaceInJson(json, placeholders, placeholders);
  }

  /**
   * Returns whether {@link #numberingJsonMask} can turn {@code original} into {@code masked}, with
   * any secrets.
   */
  public static boolean isMaskedForm(String masked, String original) {
    return original.matches(
        Stream.of(NUMBERED_PLACEHOLDER.split(masked, -1))
            .map(Pattern::quote)
            .collect(Collectors.joining(".+")));
  }

  private static UnaryOperator<String> numberedPlaceholders() {
    Map<String, String> placeholders = new HashMap<>();
    return secret ->
        placeholders.computeIfAbsent(secret, _ -> "{secret-" + (placeholders.size() + 1) + "}");
  }

  private String replaceInJson(
      String json, UnaryOperator<String> inNames, UnaryOperator<String> inValues) {
    if (!isActive()) {
      return json;
    }
    return JSON_STRING
        .matcher(json)
        .replaceAll(string -> {
          String quoted = string.group(1);
          String text =
              quoted.contains("\\")
                  ? JsonMapper.shared().readTree(quoted).asString()
                  : quoted.substring(1, quoted.length() - 1);
          boolean isValue = string.group(2) == null;
          String masked = replace(text, find(text, isValue), isValue ? inValues : inNames);
          return masked.equals(text)
              ? "$0"
              : Matcher.quoteReplacement(JsonWriter.toString(Json.of(masked))) + "$2";
        });
  }

  /**
   * Returns the content of a file without the secrets that it contains verbatim, for a checksum.
   * Unlike {@link #mask}, this does not depend on what the command has {@linkplain #exempt
   * exempted}.
   */
  public String withoutSecrets(String content) {
    Search current = search;
    if (current == null) {
      return content;
    }
    BitSet hidden = new BitSet();
    current.forms.forEach(
        form -> positions(content, form).forEach(at -> hidden.set(at, at + form.length())));
    for (String secret : current.secrets) {
      boolean isCertain = declared.contains(secret) || content.strip().equals(secret);
      wordPositions(content, secret)
          .filter(at -> isCertain || followsLabel(content, at, current))
          .forEach(at -> hidden.set(at, at + secret.length()));
    }
    return replace(content, hidden, _ -> PLACEHOLDER);
  }

  /**
   * Returns whether {@code text} contains a secret. Unless it is declared, a public name or three
   * characters do not count.
   */
  public boolean isIn(String text) {
    Search current = search;
    return current != null
        && current.secrets.stream()
            .anyMatch(secret ->
                (current.forms.contains(secret)
                        ? text.contains(secret)
                        : wordPositions(text, secret).findAny().isPresent())
                    && (declared.contains(secret)
                        || (secret.length() > 3 && !isPublicWord(secret))));
  }

  private static String replace(String text, BitSet hidden, UnaryOperator<String> placeholder) {
    if (hidden.isEmpty()) {
      return text;
    }
    hidden.stream().filter(at -> text.charAt(at) == '\n').boxed().toList().forEach(hidden::clear);
    StringBuilder masked = new StringBuilder();
    int end = 0;
    for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(end)) {
      masked.append(text, end, start);
      end = hidden.nextClearBit(start);
      String piece = text.substring(start, end);
      String secret = piece.stripLeading(); // A wrapped line keeps its indentation.
      masked.append(piece, 0, piece.length() - secret.length()).append(placeholder.apply(secret));
    }
    return masked.append(text, end, text.length()).toString();
  }

  /**
   * Returns the positions in {@code text} that belong to secrets.
   *
   * @param findsWords false for the name of a JSON member, which readers depend on
   */
  private BitSet find(String text, boolean findsWords) {
    BitSet hidden = new BitSet();
    Search current = search;
    if (current == null) {
      return hidden;
    }
    BiConsumer<Integer, Integer> hide =
        (start, end) -> {
          if (!isExempt(text.substring(start, end))) {
            hidden.set(start, end);
          }
        };
    BiConsumer<Integer, Integer> hideAfterSeparator =
        (start, end) -> {
          if (!isExempt(text.substring(start - 1, end))) {
            hidden.set(start, end);
          }
        };
    current.fragments.find(text, hide);
    for (String form : current.forms) {
      positions(text, form).forEach(at -> hide.accept(at, at + form.length()));
    }
    for (String secret : current.secrets) {
      boolean isMaskedAnywhere =
          findsWords && (secret.length() >= MIN_UNDECLARED_LENGTH || declared.contains(secret));
      wordPositions(text, secret)
          .forEach(at -> {
            if (isMaskedAnywhere && !isPublicWord(secret)) {
              hidden.set(at, at + secret.length());
            } else if (followsLabel(text, at, current)) {
              hideAfterSeparator.accept(at, at + secret.length());
            }
          });
    }
    URL_PASSWORD
        .matcher(text)
        .results()
        .forEach(url -> hideAfterSeparator.accept(url.start(1), url.end(1)));
    return hidden;
  }

  private static IntStream positions(String text, String part) {
    return IntStream.iterate(text.indexOf(part), at -> at >= 0, at -> text.indexOf(part, at + 1));
  }

  private static IntStream wordPositions(String text, String word) {
    return positions(text, word)
        .filter(at -> !isWithinWord(text, at) && !isWithinWord(text, at + word.length()));
  }

  private static boolean isWithinWord(String text, int at) {
    return WITHIN_WORD.matcher(text).region(at, at).useTransparentBounds(true).lookingAt();
  }

  private static boolean followsLabel(String text, int at, Search current) {
    return current.label.matcher(text).region(Math.max(0, at - MAX_LABEL_LENGTH), at).find();
  }

  private boolean isPublicWord(String word) {
    return RESERVED_WORDS.contains(word)
        || publicTexts.stream().anyMatch(text -> wordPositions(text, word).findAny().isPresent());
  }

  private boolean isExempt(String piece) {
    return publicTexts.stream().anyMatch(text -> text.contains(piece));
  }
}
