package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What is known of a whole from its independent parts. */
class SearchResultTest {

  private static final SearchResult FINE = new SearchResult.Linearizable(1, 10);
  private static final SearchResult EARLY = new SearchResult.NotLinearizable(5, 2, 30);
  private static final SearchResult LATE = new SearchResult.NotLinearizable(8, 3, 20);
  private static final SearchResult TIRED = new SearchResult.BudgetExceeded(true, 7, 4, 40);

  @Test
  void theEarlierContradictionCounts() {
    assertThat(EARLY.and(LATE)).isEqualTo(new SearchResult.NotLinearizable(5, 5, 30));
    assertThat(LATE.and(EARLY)).isEqualTo(new SearchResult.NotLinearizable(5, 5, 30));
  }

  @Test
  void aContradictionOutranksGivingUp() {
    assertThat(LATE.and(TIRED)).isEqualTo(new SearchResult.NotLinearizable(8, 7, 40));
    assertThat(TIRED.and(LATE)).isEqualTo(new SearchResult.NotLinearizable(8, 7, 40));
  }

  @Test
  void givingUpOutranksAnOrder() {
    assertThat(FINE.and(TIRED)).isEqualTo(new SearchResult.BudgetExceeded(true, 7, 5, 40));
    assertThat(TIRED.and(FINE)).isEqualTo(new SearchResult.BudgetExceeded(true, 7, 5, 40));
  }

  @Test
  void partsInOrderAreAWholeInOrder() {
    assertThat(FINE.and(FINE)).isEqualTo(new SearchResult.Linearizable(2, 10));
  }
}
