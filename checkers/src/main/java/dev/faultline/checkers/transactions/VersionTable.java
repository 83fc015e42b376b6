package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import com.carrotsearch.hppc.LongIntHashMap;
import dev.faultline.checkers.history.ValuePool;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Assigns dense integer IDs to keys and versions, and records the write of each version. A version
 * is a value of a particular key, so the same value under another key is a different version. A
 * key's initial state is also a version, which has no writer.
 *
 * <p>The keys {@code 1} and {@code "1"} are distinct. A string key is normally displayed without
 * quotes, but with them if the history contains both.
 */
final class VersionTable {

  /** The write index of a version that no transaction wrote. */
  private static final int NONE = -1;

  /** The code of null, which is the value of a key that does not exist. */
  static final long ABSENT = 0;

  private final Map<Json, Integer> keyIdByName = new HashMap<>();
  private final List<Json> keyNames = new ArrayList<>();

  /** The JSON text of each key that is not a string. */
  private final Set<String> nonStringKeyNames = new HashSet<>();

  /** The initial version of each key. */
  private final IntArrayList initial = new IntArrayList();

  /** The versions that existed before the history began. */
  private final BitSet preloaded = new BitSet();

  private final List<LongIntHashMap> versionsByKeyAndCode = new ArrayList<>();
  final ValuePool values = new ValuePool();

  private final IntArrayList keyOf = new IntArrayList();

  /** The value of each version, as encoded by {@code values}. */
  private long[] codes = new long[1024];

  private final IntArrayList writeOperationByVersion = new IntArrayList();

  private final BitSet writtenOnlyByFailed = new BitSet();
  private final BitSet overwrittenByOwnTransaction = new BitSet();

  /** For each version that was written more than once, the second write. */
  private final NavigableMap<Integer, Integer> duplicateWrites = new TreeMap<>();

  /** For each version that a failed transaction and another both wrote, a failed write. */
  private final NavigableMap<Integer, Integer> retried = new TreeMap<>();

  /** The written versions that a read cannot tell from the initial state of their key. */
  private final BitSet sameAsInitial = new BitSet();

  /** Whether a value that a failed transaction also wrote is attributed to its other writer. */
  private boolean resolvesRetries = true;

  /** How the value of a key that does not exist is displayed. */
  String absentText = "nil";

  int keyCount() {
    return keyNames.size();
  }

  /** Returns the ID of the key {@code name}, registering the key if it is new. */
  int key(Json name) {
    Integer known = keyIdByName.get(name);
    if (known != null) {
      return known;
    }
    int key = keyNames.size();
    keyIdByName.put(name, key);
    keyNames.add(name);
    if (!(name instanceof Json.Text)) {
      nonStringKeyNames.add(JsonWriter.toString(name));
    }
    versionsByKeyAndCode.add(new LongIntHashMap());
    initial.add(add(key, ABSENT));
    return key;
  }

  /**
   * Returns the display name of {@code key}, which is unique once all keys are known. A string key
   * is quoted if a non-string key has the same spelling, or if it starts with a quotation mark.
   */
  String keyName(int key) {
    return keyNames.get(key) instanceof Json.Text(String text)
            && !text.startsWith("\"")
            && !nonStringKeyNames.contains(text)
        ? text
        : JsonWriter.toString(keyNames.get(key));
  }

  Json name(int key) {
    return keyNames.get(key);
  }

  /** Returns {@code key} as it is written as the name of a member of a JSON object. */
  static String memberName(Json key) {
    return key instanceof Json.Text(String text) ? text : JsonWriter.toString(key);
  }

  /**
   * Returns the key that the name of a JSON member stands for, or null if two keys are spelled like
   * it.
   */
  @Nullable Json keyForMemberName(String name) {
    if (!nonStringKeyNames.contains(name)) {
      return Json.of(name);
    }
    return keyIdByName.containsKey(Json.of(name)) ? null : JsonReader.parse(name);
  }

  int versionCount() {
    return keyOf.size();
  }

  /** Returns the version that {@code key} has before anything is written to it. */
  int initial(int key) {
    return initial.get(key);
  }

  /**
   * Records that the register {@code key} held the value with {@code code} when the history began.
   */
  void setInitialValue(int key, long code) {
    codes[initial(key)] = code;
    preloaded.set(initial(key), code != ABSENT);
  }

  /** Records that a read of {@code version} may also have observed the initial state. */
  void markSameAsInitial(int version) {
    sameAsInitial.set(version);
  }

  /**
   * Records that {@code version}, which no transaction wrote, was in its list before the history
   * began.
   */
  void markPreloaded(int version) {
    preloaded.set(version);
  }

  boolean isPreloaded(int version) {
    return preloaded.get(version);
  }

  /** Returns how many keys are known to have held something before the history began. */
  long preloadedKeyCount() {
    return preloaded.stream().map(this::keyOf).distinct().count();
  }

  boolean isInitial(int version) {
    return initial.get(keyOf.get(version)) == version;
  }

  /**
   * Returns the version of {@code key} whose encoded value is {@code code}, adding it if it is new.
   */
  int version(int key, long code) {
    LongIntHashMap known = versionsByKeyAndCode.get(key);
    int version = known.getOrDefault(code, -1);
    if (version < 0) {
      version = add(key, code);
      known.put(code, version);
    }
    return version;
  }

  /** Adds a version that is distinct from all others, even those with the same value. */
  int add(int key, long code) {
    int version = keyOf.size();
    if (version == codes.length) {
      codes = Arrays.copyOf(codes, Math.addExact(version, version >> 1));
    }
    codes[version] = code;
    keyOf.add(key);
    writeOperationByVersion.add(NONE);
    return version;
  }

  /** Records that {@code operation} wrote {@code version}. */
  void recordWrite(int operation, int version, boolean hasFailed) {
    if (isGarbage(version)) {
      writeOperationByVersion.set(version, operation);
      writtenOnlyByFailed.set(version, hasFailed);
    } else if (hasFailed) {
      retried.putIfAbsent(version, operation);
    } else if (writtenOnlyByFailed.get(version)) {
      retried.putIfAbsent(version, writeOperationByVersion.get(version));
      writeOperationByVersion.set(version, operation);
      writtenOnlyByFailed.clear(version);
      overwrittenByOwnTransaction.clear(version);
    } else {
      duplicateWrites.putIfAbsent(version, operation);
    }
  }

  /**
   * Sets whether a read of a value that a failed transaction also wrote is attributed to the other
   * writer. That is sound only if aborted reads are forbidden. Otherwise the value is ambiguous.
   */
  void assumeNoAbortedReads(boolean assumed) {
    resolvesRetries = assumed;
  }

  boolean hasResolvedRetries() {
    return resolvesRetries && !retried.isEmpty();
  }

  /** Records that the transaction of {@code operation}, a write, wrote the same key again. */
  void markIntermediate(int operation, int version) {
    if (writeOperationByVersion.get(version) == operation) {
      overwrittenByOwnTransaction.set(version);
    }
  }

  /** Returns the write of {@code version}: the first that did not fail, or else the first. */
  int writeOf(int version) {
    return writeOperationByVersion.get(version);
  }

  /** Returns the ambiguous versions, each with a write other than {@link #writeOf}. */
  NavigableMap<Integer, Integer> ambiguousWrites() {
    NavigableMap<Integer, Integer> all = new TreeMap<>(duplicateWrites);
    if (!resolvesRetries) {
      retried.forEach(all::putIfAbsent);
    }
    return all;
  }

  /**
   * Returns whether a read of {@code version} has several possible sources, counting the initial
   * state.
   */
  boolean isAmbiguous(int version) {
    return sameAsInitial.get(version)
        || (!duplicateWrites.isEmpty() && duplicateWrites.containsKey(version))
        || (!resolvesRetries && !retried.isEmpty() && retried.containsKey(version));
  }

  boolean isIntermediate(int version) {
    return overwrittenByOwnTransaction.get(version);
  }

  /** Returns whether {@code version} has exactly one writer that may have committed. */
  boolean isCommitted(int version) {
    return !isGarbage(version) && !writtenOnlyByFailed.get(version) && !isAmbiguous(version);
  }

  boolean isAborted(int version) {
    return writtenOnlyByFailed.get(version) && !isAmbiguous(version);
  }

  /**
   * Returns whether no transaction wrote {@code version}, which includes initial and preloaded
   * versions.
   */
  boolean isGarbage(int version) {
    return writeOperationByVersion.get(version) == NONE;
  }

  int keyOf(int version) {
    return keyOf.get(version);
  }

  /** Returns the value of {@code version}, as encoded by {@code values}. */
  long code(int version) {
    return codes[version];
  }

  /** Formats the value of {@code version} for display. */
  String text(int version) {
    return codes[version] == ABSENT
        ? absentText
        : JsonWriter.toString(values.decode(codes[version]));
  }

  long sizeBytes() {
    // The columns, plus the hash tables, which have up to three slots of a long and an int per
    // version.
    return (long) codes.length * Long.BYTES
        + 2L * keyOf.buffer.length * Integer.BYTES
        + 3L * versionCount() * (Long.BYTES + Integer.BYTES);
  }
}
