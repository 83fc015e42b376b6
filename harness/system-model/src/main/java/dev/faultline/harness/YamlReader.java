package dev.faultline.harness;

import dev.faultline.harness.YamlNode.Entry;
import dev.faultline.harness.YamlNode.Items;
import dev.faultline.harness.YamlNode.Mapping;
import dev.faultline.harness.YamlNode.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/**
 * Parses one YAML file, resolves its anchors, and reports syntax errors in terms that its author
 * can act on.
 */
final class YamlReader {

  /** YAML's spellings of null, which the parser returns as plain strings. */
  private static final List<String> NULL_LITERALS = List.of("~", "null", "Null", "NULL");

  /** A pattern template for a whole value enclosed in typographic quotes. */
  private static final String TYPOGRAPHIC_QUOTES_TEMPLATE =
      "(?m)((?:^|[:\\[{,-]) *)[%1$s]([^%1$s\"'\n]*)[%1$s]( *(?:$|[,\\]}]| #))";

  /** Matches a quoted or block scalar, whose characters are the author's. */
  private static final String LITERAL =
      "(?m)(?<literal>(?<=^|[:\\[{,-]) *+(?:\"[^\"\\\\\n]*+(?:\\\\.[^\"\\\\\n]*+)*+\"|(?:'[^'\n]*+')++)"
          + "|(?<=[:-] )[|>][-+\\d]*\r?\n(?<indent> ++).*+(?:\\R++\\k<indent>.*+)*+)|";

  private static final Pattern POSITION_IN_MESSAGE = Pattern.compile("line (\\d+), column (\\d+)");
  private static final Pattern INDENTED_WITH_SPACES = Pattern.compile("(?m)^\t* ");
  private static final Pattern INDENTING_TAB = Pattern.compile("(?m)(?<=^|\\G)\t");

  private static final Pattern ANCHOR = Pattern.compile("&([^\\s,\\[\\]{}]+)");

  /** YAML's merge key, which adds the entries of other mappings. */
  private static final String MERGE = "<<";

  /** The size limit of a file. The parser rejects larger documents too, but only slowly. */
  static final int MAX_MEGABYTES = 3;

  /**
   * Limits on the document after its aliases are expanded, so that code can traverse it
   * recursively. A few lines of aliases can otherwise stand for billions of values.
   */
  private static final int MAX_DEPTH = 100;

  private static final int MAX_VALUES = 200_000;
  private static final int MAX_CHARACTERS = 16_000_000;

  /** An anchored value, with its nesting depth and its size after expansion. */
  private record Anchored(
      YamlNode node, int depth, long expandedValueCount, long expandedCharacterCount) {}

  private final Path file;
  private final String text;
  private final YAMLParser yaml;
  private final Map<String, Anchored> anchors = new LinkedHashMap<>();

  /** The nesting depth of the current value. */
  private int depth;

  /** The greatest nesting depth within the current value so far. */
  private int maxDepthReached;

  private int lastCodePoint;
  private int lastIndex;
  private long expandedValueCount;
  private long expandedCharacterCount;

  private YamlReader(Path file, String text, YAMLParser yaml) {
    this.file = file;
    this.text = text;
    this.yaml = yaml;
  }

  static YamlNode parse(Path file, String source) {
    String text = stripPasteArtifacts(source);
    try (JsonParser yaml = new YAMLFactory().createParser(ObjectReadContext.empty(), text)) {
      if (yaml.nextToken() == null) {
        return new Mapping(file + ":1:1", Map.of());
      }
      YamlReader reader = new YamlReader(file, text, (YAMLParser) yaml);
      YamlNode content = reader.readValue();
      if (yaml.nextToken() != null) {
        throw new UserError(
            reader.location(),
            "a second YAML document starts here; a file can contain only one scenario, campaign or system");
      }
      return content;
    } catch (JacksonException e) {
      throw translateError(file, e);
    }
  }

  /**
   * Translates a parser error, which describes the parser's state, into advice on what to change.
   */
  private static UserError translateError(Path file, JacksonException e) {
    String message = e.getOriginalMessage();
    List<String> positions =
        POSITION_IN_MESSAGE
            .matcher(message)
            .results()
            .map(position -> file + ":" + position.group(1) + ":" + position.group(2))
            .toList();
    String contextLocation =
        positions.isEmpty() ? location(file, e.getLocation()) : positions.getFirst();
    String problemLocation = positions.isEmpty() ? contextLocation : positions.getLast();
    if (message.contains("(TAB)")) {
      return syntaxError(problemLocation, "this line is indented with a tab; use spaces");
    }
    if (message.contains("cannot start any token")) {
      return syntaxError(problemLocation, "a value that starts with this character needs quotes");
    }
    if (message.startsWith("mapping values")) {
      return syntaxError(
          problemLocation,
          "unexpected ':'; put quotes around the value, or check the indentation of this line");
    }
    if (message.contains("quoted scalar")) {
      return syntaxError(contextLocation, "this quote is never closed");
    }
    if (message.startsWith("while parsing a flow")) {
      return syntaxError(
          contextLocation, "this bracket is never closed, or a comma is missing after it");
    }
    if (message.contains("expected ':'")) {
      return syntaxError(contextLocation, "a ':' is missing after this key");
    }
    return message.contains("expected <block end>")
        ? syntaxError(
            problemLocation, "unexpected text; check the indentation and the quotes of this line")
        : syntaxError(problemLocation, message.lines().findFirst().orElse("?"));
  }

  private static UserError syntaxError(String location, String reason) {
    return new UserError(location, "invalid YAML: " + reason);
  }

  /**
   * Undoes damage from pasting out of a chat, a web page or a word processor: removes an enclosing
   * code fence, normalizes Unicode spaces, and replaces typographic quotes around values. Line
   * numbers are preserved.
   */
  private static String stripPasteArtifacts(String text) {
    String plain = replaceOutsideLiterals(text, "\\p{Zs}", " ");
    plain =
        replaceOutsideLiterals(plain, "[\u200b\u2060\ufeff]", "")
            .replaceFirst("\\A(\\s*)(```|~~~)[^`\n]*", "$1")
            .replaceFirst("(\n[ \t]*)(```|~~~)(\\s*)\\z", "$1$3");
    plain =
        replaceOutsideLiterals(
            plain, TYPOGRAPHIC_QUOTES_TEMPLATE.formatted("\u201c\u201d\u201e"), "$3\"$4\"$5");
    plain =
        replaceOutsideLiterals(
            plain, TYPOGRAPHIC_QUOTES_TEMPLATE.formatted("\u2018\u2019\u201a"), "$3'$4'$5");
    // YAML forbids indenting with tabs, but they are unambiguous if no line is indented with
    // spaces.
    return INDENTED_WITH_SPACES.matcher(plain).find()
        ? plain
        : INDENTING_TAB.matcher(plain).replaceAll("  ");
  }

  /** The groups of {@code regex} are numbered from 3. */
  private static String replaceOutsideLiterals(String text, String regex, String replacement) {
    return text.chars().allMatch(c -> c < 0x80)
        ? text
        : Pattern.compile(LITERAL + regex)
            .matcher(text)
            .replaceAll(match -> match.group("literal") == null ? replacement : "$0");
  }

  private YamlNode readValue() {
    if (yaml.isCurrentAlias()) {
      Anchored anchored = anchors.get(yaml.getString());
      if (anchored == null) {
        throw new UserError(
            location(),
            "undefined or recursive alias; define the anchor '&"
                + yaml.getString()
                + "' before this value");
      }
      addExpandedSize(
          depth + anchored.depth(),
          anchored.expandedValueCount(),
          anchored.expandedCharacterCount());
      return anchored.node();
    }
    @Nullable String anchor = anchor();
    int deepestBefore = maxDepthReached;
    long valuesBefore = expandedValueCount;
    long charactersBefore = expandedCharacterCount;
    maxDepthReached = 0;
    addExpandedSize(++depth, 1, yaml.currentToken().isScalarValue() ? yaml.getStringLength() : 0);
    YamlNode value = readNonAliasValue();
    depth--;
    if (anchor != null) {
      anchors.put(
          anchor,
          new Anchored(
              value,
              maxDepthReached - depth,
              expandedValueCount - valuesBefore,
              expandedCharacterCount - charactersBefore));
    }
    maxDepthReached = Math.max(maxDepthReached, deepestBefore);
    return value;
  }

  /** Adds to the size of the expanded document, and rejects it if it exceeds a limit. */
  private void addExpandedSize(int depthReached, long moreValues, long moreCharacters) {
    maxDepthReached = Math.max(maxDepthReached, depthReached);
    expandedValueCount += moreValues;
    expandedCharacterCount += moreCharacters;
    if (maxDepthReached > MAX_DEPTH) {
      throw new UserError(
          location(), "values are nested deeper than the limit of " + MAX_DEPTH + " levels");
    }
    if (expandedValueCount > MAX_VALUES || expandedCharacterCount > MAX_CHARACTERS) {
      throw new UserError(
          location(),
          String.format(
              Locale.ROOT,
              "with its aliases expanded, the file exceeds the limit of %,d values or %,d characters",
              MAX_VALUES,
              MAX_CHARACTERS));
    }
  }

  /**
   * Returns the current node's anchor, if any. The parser reports only the anchors of mappings and
   * lists, so those of scalars are read from the text.
   */
  private @Nullable String anchor() {
    @Nullable String objectId = yaml.getObjectId();
    if (objectId != null) {
      return objectId;
    }
    Matcher matcher =
        ANCHOR.matcher(text).region(charOffset(yaml.currentTokenLocation()), text.length());
    return matcher.lookingAt() ? matcher.group(1) : null;
  }

  private YamlNode readNonAliasValue() {
    String location = location();
    return switch (yaml.currentToken()) {
      case START_OBJECT -> readMapping(location);
      case START_ARRAY -> readList(location);
      case VALUE_NULL -> new Text(location, "");
      default -> {
        String value = yaml.getString();
        boolean isNull =
            NULL_LITERALS.contains(value)
                && text.startsWith(value, charOffset(yaml.currentTokenLocation()));
        yield new Text(location, isNull ? "" : value);
      }
    };
  }

  /** Returns the index in the text. The parser counts code points. */
  private int charOffset(TokenStreamLocation position) {
    int codePoint = Math.toIntExact(Math.max(0, position.getCharOffset()));
    lastIndex = text.offsetByCodePoints(lastIndex, codePoint - lastCodePoint);
    lastCodePoint = codePoint;
    return lastIndex;
  }

  private YamlNode readMapping(String location) {
    Map<String, Entry> entries = new LinkedHashMap<>();
    List<Mapping> merged = new ArrayList<>();
    while (yaml.nextToken() == JsonToken.PROPERTY_NAME) {
      String keyLocation = location();
      String key = yaml.currentName();
      yaml.nextToken();
      YamlNode.Style style = style();
      YamlNode value = readValue();
      if (key.equals(MERGE)) {
        merged.addAll(mappings(value));
      } else if (entries.put(key, new Entry(keyLocation, value, style)) != null) {
        throw new UserError(keyLocation, "duplicate key '" + key + "'; remove one of them");
      }
    }
    merged.forEach(other ->
        other
            .entries()
            .forEach((key, entry) -> entries.merge(key, entry, YamlReader::resolveMergeConflict)));
    return new Mapping(location, entries);
  }

  /** As in Docker Compose, {@code !reset} removes a key before {@code <<} supplies missing ones. */
  private static Entry resolveMergeConflict(Entry explicit, Entry merged) {
    return explicit.style() == YamlNode.Style.RESET ? merged : explicit;
  }

  /** Returns the style of the current value. */
  private YamlNode.Style style() {
    if (yaml.isCurrentAlias()) {
      return YamlNode.Style.OTHER;
    }
    String tag = String.valueOf(yaml.getRawTag());
    if (tag.equals("!reset") || tag.equals("!override")) {
      return tag.equals("!reset") ? YamlNode.Style.RESET : YamlNode.Style.OVERRIDE;
    }
    if (yaml.currentToken() == JsonToken.VALUE_NULL) {
      return YamlNode.Style.NULL;
    }
    if (!yaml.currentToken().isScalarValue()) {
      return YamlNode.Style.OTHER;
    }
    String value = yaml.getString();
    TokenStreamLocation start = yaml.currentTokenLocation();
    if (value.isEmpty()) {
      return charOffset(start) == charOffset(yaml.currentLocation())
          ? YamlNode.Style.NULL
          : YamlNode.Style.OTHER;
    }
    if (!text.startsWith(value, charOffset(start))) {
      return YamlNode.Style.OTHER;
    }
    return NULL_LITERALS.contains(value) ? YamlNode.Style.NULL : YamlNode.Style.PLAIN;
  }

  /** Returns the mappings that a merge key refers to, in order of precedence. */
  private static List<Mapping> mappings(YamlNode merged) {
    List<Mapping> mappings = new ArrayList<>();
    for (YamlNode each : merged instanceof Items list ? list.items() : List.of(merged)) {
      if (!(each instanceof Mapping mapping)) {
        throw each.error("'<<' requires an alias of a mapping, or a list of such aliases");
      }
      mappings.add(mapping);
    }
    return mappings;
  }

  private YamlNode readList(String location) {
    List<YamlNode> items = new ArrayList<>();
    while (yaml.nextToken() != JsonToken.END_ARRAY) {
      items.add(readValue());
    }
    return new Items(location, items);
  }

  private String location() {
    return location(file, yaml.currentTokenLocation());
  }

  private static String location(Path file, @Nullable TokenStreamLocation position) {
    return position == null
        ? file.toString()
        : file + ":" + position.getLineNr() + ":" + position.getColumnNr();
  }
}
