package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.Table;
import dev.isochrone.local.FreePorts;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mirror that is built from a real broker, after kills of the sink and the broker. */
@Tag("full")
class KafkaSinkTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Random random = new Random(3);
  private final Map<String, Long> table = new TreeMap<>();
  private final Map<String, Long> mirror = new TreeMap<>();
  private final Set<Long> unseen = new HashSet<>();
  private final Set<String> omissions = new HashSet<>();
  private long writes;

  @TempDir private Path dir;

  @Test
  void run_whileSinkAndBrokerAreKilled_deliversEachChangeAndTheLastStateLast() throws Exception {
    int port = FreePorts.baseFor(1);
    String address = "127.0.0.1:" + port;
    try (Killable broker = startBroker(port);
        BackedUpCluster cluster = new BackedUpCluster(dir, "eu-west");
        Consumer<String, String> topic = subscribe(address)) {
      cluster.runAll(
          "table create orders --key id:int64 --pinned eu-west\nfeed create sink orders");
      cluster.assertRefused("feed run sink --to kafka://broker.invalid:9092", "without TLS");
      Table orders = cluster.client.table("orders");
      String run = "feed run sink --to kafka://" + address;
      try (Killable sink = cluster.start(run, Map.of())) {
        for (Killable victim : List.of(sink, broker, sink, broker)) {
          write(orders, 300);
          int before = unseen.size();
          eventually(() -> assertThat(read(topic)).as("%s", sink.output()).isLessThan(before));
          write(orders, 300);
          victim.kill();
          write(orders, 100);
          victim.start();
        }
        awaitMirror(topic, sink);
        try (Killable second = cluster.start(run, Map.of())) {
          eventually(() -> {
            write(orders, 100);
            assertThat(second.output()).contains("another sink has taken over");
          });
          assertThat(sink.await()).as("%s", sink.output()).isEqualTo(ExitCode.INPUT.number());

          write(orders, 300);
          awaitMirror(topic, second);
        }
      }
    }
  }

  @Test
  void run_withLargeRowsAndAnEndedEpoch_skipsNothingAndGoesOn() throws Exception {
    int port = FreePorts.baseFor(1);
    String address = "127.0.0.1:" + port;
    Killable broker = startBroker(port);
    try (broker;
        BackedUpCluster cluster = new BackedUpCluster(dir, "eu-west");
        Admin admin = Admin.create(Map.of("bootstrap.servers", address));
        Consumer<String, String> topic = subscribe(address)) {
      cluster.runAll(
          "table create orders --key id:int64 --pinned eu-west\nfeed create sink orders");
      Table orders = cluster.client.table("orders");
      String run = "feed run sink --to kafka://" + address;
      try (Killable sink = cluster.start(run, Map.of())) {
        writeLargeUpdate(orders);
        awaitMirror(topic, sink);

        // The broker does the same to a transaction that takes too long.
        String id = "isochrone-" + cluster.client.directory().cluster().id().hex() + "-sink";
        admin.fenceProducers(List.of(id)).all().get();
        write(orders, 20);
        awaitMirror(topic, sink);

        limitRecords(admin, 1_500_000);
        writeLargeUpdate(orders);
        eventually(() -> assertThat(sink.output()).contains("raise its max.message.bytes"));
        limitRecords(admin, 16 << 20);
        awaitMirror(topic, sink);
        assertThat(omissions).isEmpty();
      }
      limitRecords(admin, 1_500_000);
      writeLargeUpdate(orders);
      try (Killable sink = cluster.start(run + " --omit-oversized", Map.of())) {
        awaitMirror(topic, sink);
        assertThat(omissions).containsExactly("before");
      }
    }
  }

  @Test
  void run_whileSqlReusesTheNameOfTheKey_showsThePresentColumnsUnderTheSameKey() throws Exception {
    int port = FreePorts.baseFor(1);
    String address = "127.0.0.1:" + port;
    Killable broker = startBroker(port);
    try (broker;
        BackedUpCluster cluster = new BackedUpCluster(dir, "eu-west");
        Connection connection = cluster.regions.connectSql("eu-west");
        Statement sql = connection.createStatement();
        Consumer<String, String> topic = subscribe(address)) {
      sql.execute("CREATE TABLE orders (id int PRIMARY KEY, n int)");
      cluster.runAll("feed create sink orders");
      try (Killable sink =
          cluster.start("feed run sink --schemas --to kafka://" + address, Map.of())) {
        sql.execute("INSERT INTO orders VALUES (1, NULL)");
        String key = awaitKeyOf("{\"id\":1,\"n\":null}", topic, sink);

        sql.execute("ALTER TABLE orders RENAME id TO number");
        sql.execute("ALTER TABLE orders RENAME n TO id");
        sql.execute("UPDATE orders SET id = 5");

        assertThat(awaitKeyOf("{\"id\":5,\"number\":1}", topic, sink)).isEqualTo(key);

        sql.execute("ALTER TABLE orders RENAME number TO k");
        eventually(() -> {
          sql.execute("UPDATE orders SET id = id + 1");
          assertThat(topic.poll(Duration.ofSeconds(1)))
              .anyMatch(record -> record.key().equals(key) && record.value().contains("\"k\":1"));
        });
      }
    }
  }

  private static String awaitKeyOf(String row, Consumer<String, String> topic, Killable sink) {
    Map<String, String> keys = new TreeMap<>();
    eventually(() -> {
      for (ConsumerRecord<String, String> record : topic.poll(Duration.ofMillis(200))) {
        keys.put(JSON.readTree(record.value()).at("/payload/after").toString(), record.key());
      }
      assertThat(keys).as("%s", sink.output()).containsKey(row);
    });
    return Objects.requireNonNull(keys.get(row));
  }

  /** Between small changes, updates a row that can't be compressed below 900 kB. */
  private void writeLargeUpdate(Table orders) throws RefusedException {
    long id = 100 + writes;
    for (int i = 0; i < 2; i++) {
      byte[] noise = new byte[900_000];
      random.nextBytes(noise);
      orders.put(Long.toString(id), Document.of(Map.of("n", ++writes, "noise", Bytes.wrap(noise))));
      table.put("{\"id\":" + id + "}", writes);
      unseen.add(writes);
      write(orders, 20);
    }
  }

  private static void limitRecords(Admin admin, int bytesMax) throws Exception {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "isochrone.default.orders");
    var limit = new ConfigEntry("max.message.bytes", Integer.toString(bytesMax));
    admin
        .incrementalAlterConfigs(
            Map.of(topic, List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET))))
        .all()
        .get();
    eventually(() ->
        assertThat(admin.describeConfigs(List.of(topic)).all().get().values())
            .allMatch(config -> config.get(limit.name()).value().equals(limit.value())));
  }

  private void awaitMirror(Consumer<String, String> topic, Killable sink) {
    eventually(() -> {
      assertThat(read(topic)).as("%s", sink.output()).isZero();
      assertThat(mirror).isEqualTo(table);
    });
  }

  private void write(Table orders, int count) throws RefusedException {
    for (int i = 0; i < count; i++) {
      int id = random.nextInt(100);
      String key = "{\"id\":" + id + "}";
      if (random.nextInt(4) == 0) {
        orders.delete(Integer.toString(id));
        table.remove(key);
      } else {
        orders.put(Integer.toString(id), Document.of(Map.of("n", ++writes)));
        table.put(key, writes);
        unseen.add(writes);
      }
    }
  }

  /** Returns how many puts have not arrived. */
  private int read(Consumer<String, String> topic) throws IOException {
    for (ConsumerRecord<String, String> record : topic.poll(Duration.ofMillis(200))) {
      if (record.value() == null) {
        assertThat(mirror).doesNotContainKey(record.key());
        continue;
      }
      JsonNode change = JSON.readTree(record.value());
      omissions.addAll(change.get("source").findValuesAsText("omitted"));
      JsonNode after = change.get("after");
      assertThat(change.at("/source/table").asText()).isEqualTo("orders");
      assertThat(change.get("op").asText())
          .isEqualTo(after.isNull() ? "d" : change.get("before").isNull() ? "c" : "u");
      if (after.isNull()) {
        mirror.remove(record.key());
      } else {
        assertThat(after.get("id")).isEqualTo(JSON.readTree(record.key()).get("id"));
        mirror.put(record.key(), after.get("n").asLong());
        unseen.remove(after.get("n").asLong());
      }
    }
    return unseen.size();
  }

  private static Consumer<String, String> subscribe(String address) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address,
            "auto.offset.reset",
            "earliest",
            "allow.auto.create.topics",
            false);
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.assign(
        IntStream.range(0, 3)
            .mapToObj(i -> new TopicPartition("isochrone.default.orders", i))
            .toList());
    return consumer;
  }

  private Killable startBroker(int port) throws IOException, InterruptedException {
    String kafka = InstalledTools.find("kafka").toString();
    String text =
        """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%2$s
        broker.session.timeout.ms=3000
        broker.heartbeat.interval.ms=500
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.state.log.num.partitions=1
        num.partitions=3
        log.dirs=topics
        """;
    String settings =
        Files.writeString(dir.resolve("broker.properties"), text.formatted(port, port + 1))
            .toString();
    Path log = dir.resolve("broker.log");
    Killable format =
        new Killable(
            log,
            List.of(
                kafka,
                "kafka.tools.StorageTool",
                "format",
                "-t",
                "isochroneisochroneisoA",
                "-c",
                settings),
            Map.of());
    assertThat(format.await()).as("%s", format.output()).isZero();
    return new Killable(log, List.of(kafka, "kafka.Kafka", settings), Map.of());
  }
}
