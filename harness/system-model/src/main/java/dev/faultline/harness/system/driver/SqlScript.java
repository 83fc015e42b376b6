package dev.faultline.harness.system.driver;

import com.google.common.collect.Maps;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SetupStep;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A setup step that executes SQL statements, each in a separate transaction. */
public record SqlScript(SqlDriver driver, List<String> statements) implements SetupStep.Request {

  @Override
  public void send(FaultedNode node, Duration timeout) throws SQLException {
    NodeAddresses addresses = node.addresses();
    Map<String, InetSocketAddress> roleEndpoints =
        Maps.filterKeys(addresses.clients(), addresses.peers()::containsKey);
    try (Connection database = driver.connect(addresses.client(), roleEndpoints);
        Statement statement = database.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }
}
