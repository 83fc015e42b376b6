import dev.faultline.harness.system.*;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import kafka.Kafka;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

/** Accesses Kafka with its own clients. A log is a topic with one partition, created on first use. */
public class KafkaDriver implements LogDriver {

  /** Starts a node, which is broker and controller, in a directory that it formats first. */
  public static class Node {

    /** Takes the node's directory, the versions of Kafka and of transactions, and the lines of a configuration. */
    public static void main(String[] words) throws Exception {
      Path file = Files.createDirectories(Path.of(words[0])).resolve("server.properties");
      Files.write(file, Arrays.asList(words).subList(3, words.length));
      List<String> format = new ArrayList<>(List.of(
          "format", "--ignore-formatted", "--cluster-id", "ZmF1bHRsaW5lZmF1bHRsaQ", "--config", file.toString()));
      if (words[1].startsWith("3.")) {
        formatKafka3(format.toArray(new String[0]));
      } else {
        format.addAll(List.of("--feature", "transaction.version=" + words[2]));
        StorageTool.class.getMethod("execute", String[].class, PrintStream.class)
            .invoke(null, format.toArray(new String[0]), System.out);
      }
      Kafka.main(new String[] {file.toString()});
    }

    /** Runs the tool's main method, the only entry point of all 3.x releases, and cancels its exit on success. */
    private static void formatKafka3(String[] arguments) throws ReflectiveOperationException {
      Class<?> exit = Class.forName("org.apache.kafka.common.utils.Exit"); // Moved in Kafka 4.4.
      Class<?>[] procedure = {Class.forName(exit.getName() + "$Procedure")};
      Object cancel = Proxy.newProxyInstance(exit.getClassLoader(), procedure, (proxy, method, status) -> {
        throw status[0].equals(0)
            ? new CancellationException()
            : new IllegalStateException("formatting failed: " + Arrays.toString(status));
      });
      exit.getMethod("setExitProcedure", procedure).invoke(null, cancel);
      try {
        StorageTool.main(arguments);
      } catch (CancellationException formatted) {
        exit.getMethod("resetExitProcedure").invoke(null);
      }
    }
  }

  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Map<String, String> options;
  private final Map<InetSocketAddress, Admin> asking = new ConcurrentHashMap<>();

  public KafkaDriver(Map<String, String> options) {
    this.options = options;
  }

  /** A node leads if it is the controller that the others follow. */
  @Override
  public boolean leads(InetSocketAddress node) throws Exception {
    Admin admin = admin(node);
    int leader = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    return brokerId(admin, node) == leader;
  }

  private Admin admin(InetSocketAddress node) {
    return asking.computeIfAbsent(node, one -> Admin.create(Map.of(
        "bootstrap.servers", NodeAddresses.text(one),
        "request.timeout.ms", 1_000,
        "default.api.timeout.ms", 1_000)));
  }

  private static int brokerId(Admin admin, InetSocketAddress node) throws Exception {
    return admin.describeCluster().nodes().get().stream()
        .filter(one -> one.port() == node.getPort())
        .findFirst().orElseThrow().id();
  }

  @Override
  public List<Maintenance> faults() {
    return List.of(new LeaderTransfer());
  }

  /** Makes a node the preferred leader of every log, and then asks for the elections. */
  private class LeaderTransfer implements Maintenance {

    @Override
    public String name() {
      return "transfer-leadership";
    }

    @Override
    public String description() {
      return "Reassign the logs so that one server leads them all";
    }

    @Override
    public void begin(FaultedNode node) throws Exception {
      InetSocketAddress address = node.addresses().client();
      Admin admin = admin(address);
      int id = brokerId(admin, address);
      Map<TopicPartition, Optional<NewPartitionReassignment>> reassignments = new LinkedHashMap<>();
      Set<String> logs = admin.listTopics().names().get();
      new TreeMap<>(admin.describeTopics(logs).allTopicNames().get()).forEach((log, topic) -> {
        List<Integer> replicas = topic.partitions().getFirst().replicas().stream()
            .map(replica -> replica.id())
            .sorted(Comparator.comparing(replica -> replica != id))
            .toList();
        reassignments.put(new TopicPartition(log, 0), Optional.of(new NewPartitionReassignment(replicas)));
      });
      admin.alterPartitionReassignments(reassignments).all().get();
      admin.electLeaders(ElectionType.PREFERRED, reassignments.keySet()).partitions().get();
    }
  }

  @Override
  public boolean hasTransactions() {
    return true;
  }

  @Override
  public Logs connect(InetSocketAddress node, Duration timeout) {
    int millis = (int) timeout.toMillis();
    Map<String, Object> settings = new HashMap<>(Map.of(
        "bootstrap.servers", NodeAddresses.text(node),
        "request.timeout.ms", millis / 2,
        "default.api.timeout.ms", millis,
        "reconnect.backoff.max.ms", 200,
        "metadata.max.age.ms", 5_000));
    Map<String, Object> consuming = new HashMap<>(settings);
    consuming.putAll(Map.of(
        "isolation.level", "read_committed",
        "auto.offset.reset", "none", // Else one that asks a leader of the past may begin anew.
        "enable.auto.commit", false,
        "max.poll.records", 100,
        "fetch.max.wait.ms", 100));
    settings.putAll(Map.of(
        "acks", options.get("acks"),
        "enable.idempotence",
            options.get("acks").equals("all") && options.get("idempotence").equals("yes"),
        "delivery.timeout.ms", millis,
        "max.block.ms", millis,
        "transaction.timeout.ms", millis));
    return new Client(
        settings,
        new KafkaConsumer<>(consuming, new VoidDeserializer(), new LongDeserializer()));
  }

  private static class Client implements Logs {
    private final Map<String, Object> settings;
    private final KafkaConsumer<Void, Long> consumer;
    private volatile KafkaProducer<Void, Long> producer;

    Client(Map<String, Object> settings, KafkaConsumer<Void, Long> consumer) {
      this.settings = settings;
      this.consumer = consumer;
    }

    private KafkaProducer<Void, Long> producer() {
      if (producer == null) {
        producer = new KafkaProducer<>(settings, new VoidSerializer(), new LongSerializer());
      }
      return producer;
    }

    @Override
    public void assign(Map<String, Long> from) {
      consumer.assign(from.keySet().stream().map(log -> new TopicPartition(log, 0)).toList());
      from.forEach((log, offset) -> consumer.seek(new TopicPartition(log, 0), offset));
    }

    @Override
    public List<Message> poll() {
      List<Message> messages = new ArrayList<>();
      consumer.poll(Duration.ofMillis(300)).forEach(record ->
          messages.add(new Message(record.topic(), record.offset(), record.value())));
      return messages;
    }

    @Override
    public long send(String log, long number) throws Exception {
      return producer().send(new ProducerRecord<>(log, 0, null, number)).get().offset();
    }

    @Override
    public void begin() {
      if (producer == null) {
        settings.put("transactional.id", UUID.randomUUID().toString());
        producer().initTransactions();
      }
      producer.beginTransaction();
    }

    @Override
    public void commit() {
      producer.commitTransaction();
    }

    /** The producer aborts an open transaction, which would keep consumers waiting. */
    @Override
    public void close() {
      consumer.wakeup();
      try {
        if (producer != null) {
          producer.close(settings.containsKey("transactional.id") ? PATIENCE : Duration.ZERO);
        }
      } finally {
        consumer.close(Duration.ZERO);
      }
    }
  }
}
