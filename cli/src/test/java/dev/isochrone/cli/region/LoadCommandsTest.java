package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Load;
import dev.isochrone.client.Transaction;
import dev.isochrone.client.TypedTable;
import dev.isochrone.client.WriteBlock;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Loads through commands and the Java client, in two regions. Each test has its own tables. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class LoadCommandsTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final List<String> ALL = List.of(EU, US, SmallRegions.WITNESS);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Path dir;
  private SmallRegions cluster;
  private IsochroneClient client;
  private IsochroneClient impatient;

  record Row(String region, long id) {
    Key key() {
      return Key.of(region, id);
    }
  }

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    cluster = new SmallRegions(dir, ALL.toArray(String[]::new));
    String file = cluster.describe(List.of(EU, US), List.of());
    cluster.startControllers(ALL.toArray(String[]::new));
    done(Command.run("init", "-f", file));
    cluster.startNodes(EU, US);
    eventually(() -> done(run("table create carts --key id:int64 --policy lww")));
    client = connect(EU, Duration.ofMinutes(1));
    impatient = connect(US, Duration.ofSeconds(2));
  }

  @AfterAll
  void stop() {
    threads.shutdownNow();
    client.close();
    impatient.close();
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void importReplace_replacesAllOrNothing_andTruncateEmpties() throws Exception {
    create("cities", new Row(EU, 1));
    Path good = Files.writeString(dir.resolve("good.csv"), "region,id\neu-west,2\nus-east,3\n");
    Path bad = Files.writeString(dir.resolve("bad.csv"), "region,id\neu-west,4\nus-east,x\n");
    Instant before = Instant.now();

    assertThat(done(run("import cities " + good + " --replace"))).contains("only these rows");
    Command stopped = run("import cities " + bad + " --replace");

    assertThat(stopped.code()).isNotZero();
    assertThat(stopped.out()).contains("is unchanged").doesNotContain("--from-line");
    assertThat(rows("cities")).containsExactlyInAnyOrder(new Row(EU, 2), new Row(US, 3));
    assertThat(done(run("scan cities -c snapshot"))).contains("2 rows");
    assertThat(done(run("scan cities --as-of " + before))).contains("eu-west/1", "1 row");
    assertThat(run("table truncate cities").err()).contains("--yes");
    assertThat(run("table truncate cities carts --yes").err()).contains("multi-master");
    done(run("table truncate cities --yes"));
    assertThat(done(run("scan cities"))).contains("0 rows");
    assertNoHiddenTable();
  }

  @Test
  void blocks_takeOneWriteEach_andTheirRowsFollowASplit() throws Exception {
    create("blocks");
    List<RowWrite> puts =
        IntStream.range(0, 64)
            .mapToObj(id -> RowWrite.put(new KeyForm.Text(EU + "/" + id), Document.EMPTY))
            .toList();
    List<WriteBlock> blocks = client.table("blocks").toBlocks(puts);

    assertThat(versionsOf(blocks)).hasSameSizeAs(blocks).hasSizeLessThan(5);
    done(run("partition split eu-west 0"));

    assertThat(versionsOf(blocks)).hasSizeGreaterThan(blocks.size());
    assertThat(rows("blocks")).hasSize(64);
  }

  private static List<Version> versionsOf(List<WriteBlock> blocks) {
    return blocks.stream()
        .flatMap(block ->
            block.send().values().stream()
                .map(answer -> answer.join().header().version().orElseThrow())
                .distinct())
        .toList();
  }

  @Test
  void concurrentWriters_areInTheOldTableWhenTheLoadHasBegun_orWaitForTheNewOne() throws Exception {
    TypedTable<Row> table = create("events");
    Queue<Row> acknowledged = new ConcurrentLinkedQueue<>();
    List<Future<?>> writers = new ArrayList<>();
    int firstId = client.directory().table(client.table("events").name()).orElseThrow().id();
    for (String home : List.of(EU, US, "both")) {
      writers.add(threads.submit(() -> writeUntilDropped(table, home, firstId, acknowledged)));
    }
    eventually(() -> assertThat(acknowledged).hasSizeGreaterThan(10));

    try (Load load = client.load("events")) {
      List<Row> old = rows("events");
      assertRefused(
          () -> impatient.table("events", Row.class).put(new Row(US, 0)), RefusalCode.LOCKED);
      assertThat(done(run("table list"))).doesNotContain("isochrone_loads");
      for (Row row : old) {
        hidden(load, "events").put(row);
      }
      load.commit();
    }

    for (Future<?> writer : writers) {
      writer.get();
    }
    assertThat(rows("events")).containsExactlyInAnyOrderElementsOf(acknowledged);
  }

  private Void writeUntilDropped(
      TypedTable<Row> table, String home, int tableId, Queue<Row> acknowledged)
      throws RefusedException {
    for (long id = 1; !client.directory().wasDropped(tableId); id++) {
      List<Row> rows =
          home.equals("both")
              ? List.of(new Row(EU, -id), new Row(US, -id))
              : List.of(new Row(home, id));
      if (rows.size() == 1) {
        table.put(rows.get(0));
      } else {
        client.transact(tx -> {
          for (Row row : rows) {
            tx.put(table, row);
          }
        });
      }
      acknowledged.addAll(rows);
    }
    return null;
  }

  @Test
  void openTransactions_onAnOldTableConflict_andOthersSeeTheWholeLoad() throws Exception {
    Row old = new Row(EU, 1);
    TypedTable<Row> left = create("lefts", old);
    TypedTable<Row> right = create("rights", old);
    TypedTable<Row> other = create("others", old);
    try (Transaction writer = client.begin();
        Transaction reader = client.begin();
        Transaction unrelated = client.begin();
        Load load = client.load("lefts", "rights")) {
      writer.put(left, new Row(EU, 2));
      writer.flush();
      assertThat(reader.get(left, old.key())).contains(old);
      assertThat(unrelated.get(other, old.key())).contains(old);
      hidden(load, "rights").put(new Row(EU, 3));

      load.commit();

      assertRefused(writer::commit, RefusalCode.TRANSACTION_CONFLICT);
      assertRefused(() -> reader.get(right, old.key()), RefusalCode.TRANSACTION_CONFLICT);
      assertThat(unrelated.get(right, old.key())).isEmpty();
      assertThat(unrelated.get(right, Key.of(EU, 3L))).isPresent();
    }
    assertThat(rows("lefts")).isEmpty();
  }

  @Test
  void commit_regionLacksRows_isRefused_andTheOldTableStays() throws Exception {
    TypedTable<Row> table = create("stock", new Row(EU, 1));
    try (IsochroneClient loader = connect(EU, Duration.ofSeconds(6));
        Load load = loader.load("stock")) {
      done(run("replication pause --from eu-west --to us-east"));
      loader.table(load.hiddenTable("stock"), Row.class).put(new Row(EU, 2));

      assertThatThrownBy(load::commit).hasMessageContaining("waits until [us-east]");
      assertRefused(
          () -> impatient.table("stock", Row.class).get(Key.of(EU, 1L)), RefusalCode.LOCKED);
    } finally {
      done(run("replication resume --from eu-west --to us-east"));
    }

    table.put(new Row(EU, 3));
    assertThat(rows("stock")).containsExactlyInAnyOrder(new Row(EU, 1), new Row(EU, 3));
    assertNoHiddenTable();
  }

  @Test
  void load_outlivesASplitAndItsController_andAFailoverKeepsItWhole() throws Exception {
    create("parts", new Row(EU, -1));
    List<Row> loaded =
        Stream.iterate(0, id -> id + 1).limit(32).map(id -> new Row(US, id)).toList();
    String leader =
        ALL.stream()
            .filter(name -> cluster.controller(name).isGlobalLeader())
            .findAny()
            .orElseThrow();
    try (Load load = client.load("parts")) {
      for (Row row : loaded) {
        hidden(load, "parts").put(row);
        if (row.id() == 16) {
          // The controller may not have a connection to a node that has just started.
          eventually(() -> done(run("partition split us-east 0")));
          cluster.stopController(leader);
          eventually(() ->
              assertThat(ALL)
                  .anyMatch(
                      name -> !name.equals(leader) && cluster.controller(name).isGlobalLeader()));
          cluster.startControllers(leader);
        }
      }
      load.commit();
    }

    cluster.stopNode(US);
    try {
      done(run("region failover us-east --isolated --timeout 60"));
      for (Row row : loaded) {
        assertThat(client.table("parts", Row.class).get(row.key())).contains(row);
      }
      done(run("table truncate parts --yes --timeout 60"));
      eventually(
          () -> assertThat(client.table("parts", Row.class).get(loaded.get(0).key())).isEmpty());
    } finally {
      cluster.startNodes(US);
      done(run("region failback us-east --timeout 60"));
    }
  }

  @Test
  void subject_sealsAndErasesLoadedRows() throws Exception {
    Path key = dir.resolve("ann.key");
    var _ = WrappingKeys.createFile(key);
    done(run("table create orders --key customer,id:int64 --pinned eu-west"));
    client.truncate("orders");
    eventually(() -> done(run("subject create ann --rows orders/ann --key file:" + key)));
    Path file =
        Files.writeString(
            dir.resolve("orders.csv"), "customer,id,note\nann,1,annsecret\nbob,1,bobsecret\n");

    done(run("import orders " + file + " --replace"));

    assertThat(done(run("scan orders"))).contains("annsecret", "bobsecret");
    assertThat(done(run("subject list"))).contains("default.orders");
    assertThat(isOnDisk("bobsecret")).isTrue();
    assertThat(isOnDisk("annsecret")).isFalse();
    Files.delete(key);
    eventually(() -> done(run("subject erase ann --yes")));
    assertThat(done(run("scan orders"))).contains("bobsecret").doesNotContain("annsecret");
    assertThat(run("import orders " + file + " --replace").err()).contains("SUBJECT_ERASED");
  }

  @Test
  void vanishedClient_losesItsLoad_whileALiveOneKeepsIts() throws Exception {
    TypedTable<Row> table = create("abandoned", new Row(EU, 1));
    create("slow", new Row(EU, 1));
    try (Load slow = client.load("slow")) {
      try (IsochroneClient vanishing = connect(US, Duration.ofMinutes(1))) {
        var _ = vanishing.load("abandoned");
      }

      eventually(() -> table.put(new Row(EU, 2)));

      slow.commit();
    }
    assertThat(rows("abandoned")).hasSize(2);
    assertNoHiddenTable();
  }

  private boolean isOnDisk(String text) throws IOException {
    try (Stream<Path> files = Files.walk(dir.resolve("data-" + EU))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.ISO_8859_1)
            .contains(text)) {
          return true;
        }
      }
    }
    return false;
  }

  private TypedTable<Row> create(String name, Row... rows) throws RefusedException {
    done(run("table create " + name + " --key region,id:int64 --transactional"));
    TypedTable<Row> table = client.table(name, Row.class);
    for (Row row : rows) {
      table.put(row);
    }
    return table;
  }

  private TypedTable<Row> hidden(Load load, String table) throws RefusedException {
    return client.table(load.hiddenTable(table), Row.class);
  }

  private List<Row> rows(String name) throws RefusedException {
    TypedTable<Row> table = client.table(name, Row.class);
    return client.transactAndGet(tx -> tx.list(table, ScanRange.ALL));
  }

  private void assertNoHiddenTable() {
    eventually(
        () -> assertThat(cluster.directory(EU).tables().values()).noneMatch(TableSpec::isHidden));
  }

  private static void assertRefused(ThrowingCallable call, RefusalCode code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(e.refusal().code()).as(e.getMessage()).isEqualTo(code));
  }

  private IsochroneClient connect(String region, Duration timeout) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(region)).withTimeout(timeout));
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(3))
        .ignoreException(RefusedException.class)
        .untilAsserted(assertion);
  }
}
