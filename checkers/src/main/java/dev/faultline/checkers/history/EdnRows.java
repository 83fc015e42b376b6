package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.json.SyntaxException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The maps of an EDN file: one after another, in a list, or in a list of a wrapper. */
final class EdnRows extends Rows {
  private static final int BUFFER_CHARS = 1 << 16;

  private final EdnReader edn;
  private final EdnTypes types = new EdnTypes(ambiguities);
  private final List<String> path;
  private @Nullable Iterator<Json> wrapped;
  private boolean hasStarted;

  EdnRows(HistoryInput in, List<String> path) {
    super(in);
    this.path = path;
    Reader text = new InputStreamReader(in, UTF_8.newDecoder());
    edn = new EdnReader(new BufferedReader(text, BUFFER_CHARS), new KeyNames());
  }

  @Override
  @Nullable Map<String, Json> read() throws IOException {
    if (!hasStarted) {
      hasStarted = true;
      if (!edn.enterSequence() && !path.isEmpty()) {
        wrapped = unwrap(Objects.requireNonNullElse(edn.next(), Json.NULL)).iterator();
      }
    }
    Json value = wrapped == null ? edn.next() : wrapped.hasNext() ? wrapped.next() : null;
    if (value == null) {
      return null;
    }
    if (!(value instanceof Json.Obj(Map<String, Json> map))) {
      throw new SyntaxException(
          line(),
          column(),
          JsonWriter.toString(value) + " is not an operation",
          "expected a map with :process, :type, :f and :value");
    }
    return types.checked(map, edn, edn.literalErrors());
  }

  private List<Json> unwrap(Json wrapper) throws IOException {
    Json value = wrapper;
    for (String member : path) {
      value = Members.member(value, member);
    }
    if (value instanceof Json.Array(List<Json> rows)) {
      return rows;
    }
    throw missingRows(in.file, path);
  }

  @Override
  long line() {
    return edn.valueLine();
  }

  @Override
  int column() {
    return edn.valueColumn();
  }
}
