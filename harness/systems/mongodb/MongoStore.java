import dev.faultline.harness.system.StoreDriver;
import java.io.IOException;
import java.util.*;
import java.util.function.UnaryOperator;
import org.bson.BsonBinary;
import org.bson.Document;

/**
 * A key-value store on a MongoDB primary, with one document per key. An operation on one key uses single-document
 * commands, which are linearizable. An operation on several keys is a transaction, which has snapshot isolation.
 */
final class MongoStore implements StoreDriver.Store {

  static final String DATABASE = "faultline";
  static final String COLLECTION = "kv";

  private static final int WRITE_CONFLICT = 112;
  private static final int NO_SUCH_TRANSACTION = 251;
  private static final int DUPLICATE_KEY = 11000;

  /** Stops the server from waiting indefinitely for a majority after the client has given up. */
  private static final int MAX_WAIT_MILLIS = 10_000;

  /** A transaction failed before its commit was sent, so it can never take effect. */
  static final class NotCommittedException extends IOException {
    NotCommittedException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final MongoConnection server;
  private final Document readConcern;
  private final Document writeConcern;
  private final Document session = new Document("id", new BsonBinary(UUID.randomUUID()));
  private long transactionNumber;

  MongoStore(MongoConnection server, String readConcern, String writeConcern) {
    this.server = server;
    this.readConcern = new Document("level", readConcern);
    Object servers = writeConcern.matches("[1-9]") ? Integer.valueOf(writeConcern) : writeConcern;
    this.writeConcern = new Document("w", servers).append("wtimeout", MAX_WAIT_MILLIS);
  }

  @Override
  public void write(String key, String text) throws IOException {
    runWrite(set(new Document("_id", key), text, true));
  }

  @Override
  public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change) throws IOException {
    return keys.size() == 1 ? updateDocument(keys.getFirst(), change) : updateInTransaction(keys, change);
  }

  /** Reads a document, and changes it on the condition that it still has the same value. */
  private boolean updateDocument(String key, UnaryOperator<Map<String, String>> change) throws IOException {
    Document read = find(key).append("readConcern", readConcern).append("maxTimeMS", MAX_WAIT_MILLIS);
    Map<String, String> before = values(server.run(DATABASE, read));
    String text = change.apply(before).get(key);
    if (text == null) {
      return true;
    }
    if (before.containsKey(key)) {
      return runWrite(set(new Document("_id", key).append("v", before.get(key)), text, false)).getInteger("n") == 1;
    }
    try {
      runWrite(new Document("insert", COLLECTION).append("documents", List.of(new Document("_id", key).append("v", text))));
      return true;
    } catch (MongoConnection.CommandException e) {
      if (e.code == DUPLICATE_KEY) {
        return false;
      }
      throw e;
    }
  }

  private boolean updateInTransaction(List<String> keys, UnaryOperator<Map<String, String>> change) throws IOException {
    transactionNumber++;
    try {
      Document read = find(new Document("$in", keys)).append("batchSize", keys.size() + 1);
      read.append("startTransaction", true).append("readConcern", new Document("level", "snapshot"));
      Map<String, String> changed = change.apply(values(server.run(DATABASE, inTransaction(read))));
      for (Map.Entry<String, String> entry : changed.entrySet()) {
        server.run(DATABASE, inTransaction(set(new Document("_id", entry.getKey()), entry.getValue(), true)));
      }
    } catch (IOException e) {
      if (e instanceof MongoConnection.CommandException error && error.code == WRITE_CONFLICT) {
        return false; // The server has aborted the transaction.
      }
      throw new NotCommittedException(e);
    }
    // A read-only transaction must commit too: until then, the data in its snapshot can be rolled back.
    try {
      server.run("admin", inTransaction(new Document("commitTransaction", 1)).append("writeConcern", writeConcern));
      return true;
    } catch (MongoConnection.CommandException e) {
      if (e.code == NO_SUCH_TRANSACTION) {
        return false; // It was aborted earlier, and this was the only attempt to commit it.
      }
      throw e;
    }
  }

  private Document inTransaction(Document command) {
    return command.append("lsid", session).append("txnNumber", transactionNumber).append("autocommit", false);
  }

  private Document runWrite(Document command) throws IOException {
    return server.run(DATABASE, command.append("writeConcern", writeConcern));
  }

  private static Document find(Object id) {
    return new Document("find", COLLECTION).append("filter", new Document("_id", id));
  }

  /**
   * Returns an update command. It also increments a counter, because MongoDB does not replicate an update that changes
   * nothing, so even a deposed primary could acknowledge it.
   */
  private static Document set(Document filter, String text, boolean upsert) {
    Document change = new Document("$set", new Document("v", text)).append("$inc", new Document("writes", 1));
    return new Document("update", COLLECTION)
        .append("updates", List.of(new Document("q", filter).append("u", change).append("upsert", upsert)));
  }

  /** Returns the value of each key in the reply to a {@code find}. */
  static Map<String, String> values(Document reply) throws IOException {
    Document cursor = reply.get("cursor", Document.class);
    if (cursor.getLong("id") != 0) {
      throw new IOException("the documents do not fit into one reply");
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (Document found : cursor.getList("firstBatch", Document.class)) {
      values.put(found.getString("_id"), found.getString("v"));
    }
    return values;
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
