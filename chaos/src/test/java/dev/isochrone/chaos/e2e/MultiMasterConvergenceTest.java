package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.Table;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictPage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions write the same multi-master rows while replication between them is paused. One region
 * has one partition, the other three.
 */
@Tag("full")
class MultiMasterConvergenceTest {
  private static final int KEYS = 1_000;
  private static final Pattern RECORDED =
      Pattern.compile("isochrone_conflicts_total\\{[^}]*verdict=\"recorded\"} (\\S+)");
  private static final TableName CARTS = TableName.parse("carts");

  @TempDir Path dir;
  private @Nullable RunningCluster cluster;

  @AfterEach
  void stop() {
    assertThat(cluster().errors()).isEmpty();
    cluster().close();
  }

  @Test
  void lww_afterPause_regionsConvergeAndEachLossIsRecordedOnce() throws Exception {
    start(ConflictPolicy.LWW);
    Table europe = cluster().client(EU_WEST).table(CARTS.toString());
    Table america = cluster().client(US_EAST).table(CARTS.toString());
    putAll(europe, "both have seen it");
    awaitConvergence();
    setLinksPaused(true);

    // Europe overwrites its own versions. They are not lost writes, although they arrive late.
    putAll(europe, "an overwritten one");
    putAll(europe, "Europe's last");
    putAll(america, "America's last");
    setLinksPaused(false);
    awaitConvergence();

    assertThat(documents(europe)).isEqualTo(documents(america)).hasSize(KEYS);
    assertThat(documents(america).values()).containsOnly("America's last");
    List<Conflict> recorded = conflicts(europe);
    assertThat(recorded).isEqualTo(conflicts(america)).hasSize(KEYS);
    assertThat(lossesInMetrics(EU_WEST))
        .isEqualTo(KEYS); // Each loss is counted by one node in the loser's region.
    assertThat(lossesInMetrics(US_EAST)).isZero();
    assertThat(recorded)
        .allSatisfy(conflict -> {
          assertThat(conflict.loser().region()).contains(EU_WEST);
          assertThat(conflict.withdrawn()).isFalse();
          assertThat(conflict.document().map(MultiMasterConvergenceTest::text))
              .contains("Europe's last");
        });
  }

  @Test
  void vector_afterPause_bothSiblingsRemainUntilOneWriteResolvesThem() throws Exception {
    start(ConflictPolicy.VECTOR);
    Table europe = cluster().client(EU_WEST).table(CARTS.toString());
    Table america = cluster().client(US_EAST).table(CARTS.toString());
    setLinksPaused(true);
    putAll(europe, "Europe's");
    putAll(america, "America's");
    setLinksPaused(false);
    awaitConvergence();

    for (Table table : List.of(europe, america)) {
      for (int i = 0; i < KEYS; i += 97) {
        assertThat(read(table, i).documents())
            .extracting(MultiMasterConvergenceTest::text)
            .containsExactlyInAnyOrder("Europe's", "America's");
      }
    }
    for (int i = 0; i < KEYS; i++) {
      europe.put(key(i), document("settled"), read(europe, i).context().orElseThrow());
    }
    awaitConvergence();

    assertThat(documents(america)).isEqualTo(documents(europe)).hasSize(KEYS);
    assertThat(documents(america).values()).containsOnly("settled");
    assertThat(conflicts(europe)).isEmpty();
  }

  private void start(ConflictPolicy policy) throws Exception {
    cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir)
                .region(EU_WEST, 3)
                .region(US_EAST, 1)
                .partitions(US_EAST, 3)
                .tables(carts(policy)));
  }

  /** Returns the number of lost writes in the metrics of a region's nodes. */
  private double lossesInMetrics(Region region) {
    return cluster().nodes(region).stream()
        .map(node -> cluster().servers.node(node.id()).orElseThrow().metrics().metrics().text())
        .flatMap(page -> RECORDED.matcher(page).results())
        .mapToDouble(sum -> Double.parseDouble(sum.group(1)))
        .sum();
  }

  private RunningCluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  private static TableSpec carts(ConflictPolicy policy) {
    return new TableSpec(
        1,
        CARTS,
        List.of(new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        TableSpec.Placement.multiMaster(policy),
        TableSpec.Versions.FIRST);
  }

  private void setLinksPaused(boolean paused) throws RefusedException {
    for (Region from : List.of(EU_WEST, US_EAST)) {
      Region to = from.equals(EU_WEST) ? US_EAST : EU_WEST;
      RunningCluster.await()
          .ignoreExceptions()
          .until(
              () -> cluster().client(from).setLinkPaused(new LinkOrder(from, to, paused)),
              orders -> orders.size() == partitions(from));
    }
  }

  /**
   * Waits until all changes are acknowledged and all replicas of a partition are equal. Runs twice,
   * because changes from one region may create conflict records in the other, which must be
   * replicated, too.
   */
  private void awaitConvergence() {
    for (Region region : List.of(EU_WEST, US_EAST, EU_WEST, US_EAST)) {
      for (int partition = 0; partition < partitions(region); partition++) {
        cluster().awaitConverged(region, partition);
      }
    }
  }

  private int partitions(Region region) {
    return cluster().region(region).layout().partitions().size();
  }

  private static void putAll(Table table, String text) {
    List<CompletableFuture<WriteAnswer>> writes = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      writes.add(table.putAsync(key(i), document(text), Condition.None.NONE));
    }
    writes.forEach(CompletableFuture::join);
  }

  private static Map<Integer, String> documents(Table table) throws RefusedException {
    Map<Integer, String> documents = new TreeMap<>();
    for (int i = 0; i < KEYS; i++) {
      int id = i;
      read(table, i).document().ifPresent(document -> documents.put(id, text(document)));
    }
    return documents;
  }

  private static ReadAnswer read(Table table, int id) throws RefusedException {
    return table.get(key(id), Consistency.REGION_STRONG);
  }

  /** Returns all conflict records in the order of their ids, independently of the partitions. */
  private static List<Conflict> conflicts(Table table) throws RefusedException {
    Map<Bytes, Conflict> byId = new TreeMap<>();
    Bytes from = Bytes.EMPTY;
    do {
      ConflictPage page = table.conflicts(from, 100);
      for (Conflict conflict : page.conflicts()) {
        assertThat(byId.put(conflict.id(), conflict)).as("a record twice").isNull();
      }
      from = page.next();
    } while (!from.isEmpty());
    return List.copyOf(byId.values());
  }

  private static KeyForm key(int id) {
    return new KeyForm.Typed(Key.of(new KeyPart.Int64(id)));
  }

  private static Document document(String text) {
    return Document.of(Map.of("text", new Value.Text(text)));
  }

  private static String text(Document document) {
    return ((Value.Text) Objects.requireNonNull(document.fields().get("text"))).value();
  }
}
