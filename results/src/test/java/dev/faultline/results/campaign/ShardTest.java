package dev.faultline.results.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardTest {

  @Test
  void countsFromOneByDefault() {
    assertThat(Shard.parse("3/8")).isEqualTo(new Shard(3, 8)).hasToString("3/8");
    assertThat(Shard.parseIndex("2/8")).isEqualTo(new Shard(3, 8));
    assertThat(Shard.parseIndex("0/1").unsharded()).isTrue();
    assertThatThrownBy(() -> Shard.parse("0/8"))
        .hasMessage("'0/8' counts from 0; write 1/8, or --shard-index 0/8");
    assertThatThrownBy(() -> Shard.parseIndex("8/8")).hasMessageContaining("the last one is 7/8");
    assertThatThrownBy(() -> Shard.parse("9/8")).hasMessageContaining("the last one is 8/8");
    assertThatThrownBy(() -> Shard.parse("3 of 8")).hasMessageContaining("write 3/8");
  }

  @Test
  void everyCellIsInOneShardAndNoneHasMuchMoreToDoThanAnother() {
    Random random = new Random(7);
    List<CampaignCell> cells = new ArrayList<>();
    long longest = 0;
    for (int i = 1; i <= 100; i++) {
      long seconds = 1L + random.nextInt(300);
      longest = Math.max(longest, seconds);
      cells.add(Campaigns.cell("place", i, seconds, null));
    }
    Set<String> seen = new HashSet<>();
    List<Long> loads = new ArrayList<>();
    for (int number = 1; number <= 8; number++) {
      Set<String> mine = new Shard(number, 8).names(cells);
      mine.forEach(name -> assertThat(seen.add(name)).as(name).isTrue());
      loads.add(
          cells.stream()
              .filter(cell -> mine.contains(cell.name()))
              .mapToLong(cell -> cell.expectedNanos() / 1_000_000_000)
              .sum());
    }
    assertThat(seen).hasSize(100);
    loads.sort(null);
    assertThat(loads.getLast() - loads.getFirst()).isLessThanOrEqualTo(longest);
  }
}
