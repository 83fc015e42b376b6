package dev.faultline.junit.generated;

import java.util.SplittableRandom;

/** How a {@link StoreServer} exits during an upgrade. No exit is caused by a crash signal. */
enum Exit {
  ON_SIGTERM,
  /** The old version throws an exception that says that the data is too new. */
  REFUSES_ROLLBACK,
  /** The old version dereferences null when it reads the new version's data. */
  CRASHES_AFTER_ROLLBACK,
  /** The server reports an I/O error while it shuts down, and exits with 1. */
  FAILS_IN_SHUTDOWN,
  /** The server dereferences null while it shuts down, and exits with 1. */
  CRASHES_IN_SHUTDOWN;

  /** Half of the servers have no special exit. */
  static Exit of(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    return random.nextInt(8) < 3 ? ON_SIGTERM : Behavior.pick(values(), random);
  }
}
