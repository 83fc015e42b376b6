package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LayoutCacheTest {
  private static final List<String> NAMES =
      List.of("op", "status", "ts", "old", "result", "topic", "partition", "ok", "zone");
  private static final List<String> VALUES =
      List.of(
          "1 2 1.5 null true [] 'ok' 'cas' 'read' '7' '7a' {'value':3} {'value':4,'ok':true} {'f':'cas','to':2}"
              .replace('\'', '"')
              .split(" "));

  @Test
  void returnsWhatTheResolverReturns() {
    MemberResolver names = new MemberResolver(new FieldUsage(FieldMapping.NONE));
    Random random = new Random(77);
    for (int round = 0; round < 40; round++) {
      LayoutCache cache = new LayoutCache(members -> names.resolve(members, true));
      List<String> chosen = random.ints(2, 0, NAMES.size()).mapToObj(NAMES::get).toList();
      for (int i = 0; i < 200; i++) {
        Map<String, Json> members = new LinkedHashMap<>();
        chosen.forEach(
            name -> members.put(name, JsonReader.parse(VALUES.get(random.nextInt(VALUES.size())))));
        assertThat(describe(cache.resolve(members)))
            .as(members::toString)
            .isEqualTo(describe(names.resolve(members, true)));
      }
    }
  }

  private static List<Object> describe(EventFields fields) {
    return List.of(
        Stream.of(EventMember.values())
            .filter(fields::has)
            .map(member -> List.of(member, fields.get(member)))
            .toList(),
        fields.unrecognized());
  }
}
