package dev.faultline.junit.combinations;

import java.util.Locale;

/** The ways to test a system. */
enum Column {
  RUN,
  HUNT,
  CAMPAIGN,
  COMPARE,
  SHRINK,
  EXPLAIN,
  CONFIRM,
  JUNIT;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean needsStoredRun() {
    return this == SHRINK || this == EXPLAIN || this == CONFIRM;
  }
}
