package com.example.store;

import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.NodeAddresses;
import java.util.List;

/** Starts each node of the store in a separate JVM, using this project's classes. */
public final class StoreSystem extends JavaSystem {

  public StoreSystem() {
    super(StoreServer.class);
  }

  @Override
  protected List<String> arguments(NodeAddresses node) {
    return List.of(
        String.valueOf(node.client().getPort()),
        String.valueOf(node.clients().get("n1").getPort()),
        node.dataDirectory());
  }
}
