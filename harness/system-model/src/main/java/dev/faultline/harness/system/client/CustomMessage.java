package dev.faultline.harness.system.client;

import com.google.common.collect.ImmutableMap;
import java.util.Map;

/**
 * The message that implements an operation or a rule of a system file.
 *
 * @param captures the fields of the reply that the history records, by variable name
 */
public record CustomMessage(String type, Map<String, String> captures) {

  public CustomMessage {
    captures = ImmutableMap.copyOf(captures);
  }
}
