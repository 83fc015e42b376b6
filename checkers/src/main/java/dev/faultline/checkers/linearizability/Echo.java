package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A model of a stateless echo server, as in Maelstrom's {@code echo} workload. The result must be
 * either the argument itself or a message whose {@code echo} member is the argument.
 */
record Echo() implements BuiltInModel<Json> {

  private static final String ECHO = "echo";

  @Override
  public String name() {
    return ECHO;
  }

  @Override
  public Json initial() {
    return Json.NULL;
  }

  @Override
  public @Nullable Json step(Json state, Call call) {
    Json echoed =
        call.result() instanceof Json.Obj(Map<String, Json> message) && message.containsKey(ECHO)
            ? message.getOrDefault(ECHO, Json.NULL)
            : call.result();
    return call.answer() != Call.Answer.OK || echoed.equals(call.argument()) ? state : null;
  }

  @Override
  public boolean isReadOnly(Call call) {
    return true;
  }

  @Override
  public @Nullable String problem(Call call) {
    if (!call.f().equals(ECHO)) {
      return UnsupportedCallException.unknownFunctionMessage(name(), call);
    }
    return call.argument() instanceof Json.Null
        ? "echo must be called with a value, not " + JsonWriter.toString(call.argument())
        : null;
  }
}
