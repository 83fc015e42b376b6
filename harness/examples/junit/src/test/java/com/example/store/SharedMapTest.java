package com.example.store;

import dev.faultline.junit.RecordedHistory;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class SharedMapTest {

  /** Checks concurrent operations on an object in this JVM, without a cluster. */
  @Test
  void aMapIsLinearizable() {
    var map = new ConcurrentHashMap<String, Integer>();
    var history = new RecordedHistory();
    try (var threads = Executors.newFixedThreadPool(4)) {
      for (int value = 1; value <= 1_000; value++) {
        int written = value;
        threads.submit(() -> history.run("write", "x", written, () -> map.put("x", written)));
        threads.submit(() -> history.call("read", "x", null, () -> map.get("x")));
      }
    }
    history.assertLinearizable("register");
  }
}
