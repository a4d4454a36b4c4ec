package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.subject.SealedPayload;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.wire.conflict.ConflictPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Erases a subject in two regions, and searches all files of all servers. Rows of {@code gone} and
 * {@code kept} belong to a subject each, those of {@code open} to none.
 */
@Tag("full")
@Timeout(600)
class SubjectErasureTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final List<String> CUSTOMERS = List.of("gone", "kept", "open");
  private static final int LEAK_BYTES = 12;

  @TempDir Path dir;

  private SmallRegions cluster;

  @BeforeEach
  void reservePorts() throws IOException {
    cluster =
        new SmallRegions(Files.createDirectory(dir.resolve("disks")), EU, US, SmallRegions.WITNESS);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void erase_oneOfTwoSubjects_isUnreadableOnAllDisksAndTheirCopies() throws Exception {
    Path disks = dir.resolve("disks");
    String file = cluster.describe(List.of(EU, US), List.of());
    cluster.startControllers(EU, US, SmallRegions.WITNESS);
    done(Command.run("init", "-f", file));
    cluster.startNodes(EU, US);
    createSubjects();
    plantCanaries();
    for (String customer : CUSTOMERS) {
      assertReadable(customer);
    }
    eventually(() -> assertRefused(EU, create("kept"), 2, "exists, but", "has such rows already"));
    assertConditionsAndMergesSeeTheRow();
    stopCleanly();
    copy(disks, dir.resolve("before"));

    start();
    erase();
    assertErased();
    stopCleanly();
    assertOnlyRowsWithoutSubjectAreOn(disks);
    assertOnlyRowsWithoutSubjectAreOn(dir.resolve("before"));

    Files.move(disks, dir.resolve("after"));
    copy(dir.resolve("before"), disks);
    start();
    assertOldDisksAreUseless();
    assertThat(cluster.failures).isEmpty();
  }

  private void createSubjects() throws IOException {
    eventually(
        () -> done(run(EU, "table create orders --key customer:string,id:int64 --pinned eu-west")));
    done(
        run(
            EU,
            "table create carts --key customer:string --locality multi-master --policy vector"));
    done(run(EU, "table create notes --key customer:string --locality multi-master --policy lww"));
    for (String customer : List.of("gone", "kept")) {
      var _ = WrappingKeys.createFile(dir.resolve(customer));
    }
    eventually(() -> done(run(EU, "put orders open/0 {}")));
    eventually(() -> done(run(US, "get orders open/0 -c eventual")));

    eventually(() -> done(run(EU, create("gone"))));
    assertRefused(
        EU, create("open").replace(dir + "/open", dir + "/gone"), 2, "has such rows already");
    assertRefused(EU, create("kept").replace(dir + "/kept", dir + "/gone"), 2, "needs its own");
    assertRefused(EU, create("none"), 2, "no such file");
    assertRefused(EU, "subject create x --rows orders/ --key file:/x", 2, "not empty");
    assertRefused(EU, "subject erase none --yes", 2, "no subject of this name");

    cluster.stopNode(US);
    eventually(() -> assertRefused(EU, create("kept") + " --timeout 3", 3, "not ready  us-east-a"));
    cluster.startNodes(US);
    eventually(() -> done(run(EU, create("kept"))));
  }

  private String create(String customer) {
    return "subject create %1$s --rows orders/%1$s --rows carts/%1$s --rows notes/%1$s --key file:%2$s"
        .formatted(customer, dir.resolve(customer));
  }

  /** Makes plain rows, siblings and conflict records. */
  private void plantCanaries() {
    links("pause");
    for (String customer : CUSTOMERS) {
      eventually(() -> done(run(US, "put orders " + customer + "/1 " + json(customer, "order"))));
      for (String region : List.of(EU, US)) {
        done(run(region, "put carts " + customer + " " + json(customer, region)));
        done(run(region, "put notes " + customer + " " + json(customer, region)));
      }
    }
    links("resume");
  }

  private void links(String action) {
    eventually(() -> done(run(EU, "replication " + action + " --from eu-west --to us-east")));
    eventually(() -> done(run(EU, "replication " + action + " --from us-east --to eu-west")));
  }

  private void assertReadable(String customer) {
    for (String region : List.of(EU, US)) {
      String order = canary(customer, "order");
      String[] siblings = {canary(customer, EU), canary(customer, US)};
      eventually(() ->
          assertThat(done(run(region, "get orders " + customer + "/1 -c eventual")))
              .contains(order));
      eventually(() ->
          assertThat(done(run(region, "scan orders " + customer + " -c eventual")))
              .contains(order));
      eventually(() -> assertThat(run(region, "get carts " + customer).out()).contains(siblings));
      eventually(() ->
          assertThat(done(run(region, "scan carts " + customer + " -o json"))).contains(siblings));
    }
  }

  private void assertConditionsAndMergesSeeTheRow() throws Exception {
    eventually(() -> assertThat(lostNotes()).contains(canary("gone", EU), canary("kept", EU)));
    try (IsochroneClient client = connect()) {
      Table orders = client.table("orders");
      Document row = orders.get("gone/1").document().orElseThrow();

      assertThatThrownBy(() ->
              orders.put(
                  new KeyForm.Text("gone/1"), Document.EMPTY, Condition.on(Optional.empty())))
          .isInstanceOfSatisfying(
              RefusedException.class,
              e -> assertThat(e.current().orElseThrow().document()).contains(row));
      Document added = Document.of(Map.of("paid", new Value.Bool(true)));
      orders.merge("gone/1", added);
      assertThat(orders.get("gone/1").document()).contains(row.with(added));

      Document largest =
          Document.of(
              Map.of(
                  "v",
                  new Value.Binary(Bytes.wrap(new byte[(1 << 20) - 8 - SealedPayload.OVERHEAD]))));
      orders.put("gone/2", largest);
      assertThat(orders.get("gone/2").document()).contains(largest);
      assertThatThrownBy(() -> orders.put("gone/2", largest.with(added)))
          .isInstanceOfSatisfying(
              RefusedException.class,
              e -> assertThat(e.refusal().message()).contains("for a subject's row"));
    }
  }

  private void erase() throws IOException {
    cluster.stopNode(US);
    eventually(() ->
        assertRefused(
            EU,
            "subject erase gone --yes --timeout 3",
            3,
            "NOT complete",
            "still exists for [eu-west-a]",
            "not confirmed  us-east-a"));

    Files.delete(dir.resolve("gone"));
    eventually(() ->
        assertRefused(
            EU, "subject erase gone --yes --timeout 1", 3, "unknown", "forgotten by 1 of 2"));

    cluster.startNodes(US);
    eventually(() ->
        assertThat(done(run(EU, "subject erase gone --yes")))
            .contains("forgotten by 2 of 2", "gone: no node finds"));
    eventually(() ->
        assertThat(done(run(US, "subject list")))
            .containsPattern("gone +forgotten")
            .containsPattern("kept +active"));
  }

  private void assertErased() throws Exception {
    assertReadable("kept");
    assertReadable("open");
    for (String region : List.of(EU, US)) {
      assertRefused(region, "get orders gone/1 -c eventual", 1);
      assertRefused(region, "get notes gone", 1);
      assertThat(run(region, "get carts gone").out()).doesNotContain(mark("gone"));
      for (String table : List.of("orders", "carts", "notes")) {
        assertThat(done(run(region, "scan " + table + " -c eventual -o json")))
            .contains(mark("kept"))
            .doesNotContain("gone");
      }
    }
    assertThat(done(run(EU, "watch orders --from -1h --until now")))
        .contains(mark("kept"))
        .doesNotContain("gone");
    assertThat(lostNotes()).contains(canary("kept", EU)).doesNotContain(mark("gone"));
    assertRefused(US, "put orders gone/3 {}", 2, "SUBJECT_ERASED");
    assertRefused(EU, "put orders gone/1 {} --merge", 2, "SUBJECT_ERASED");
    assertRefused(EU, create("gone").replace(dir + "/gone", dir + "/kept"), 2, "was erased");
    done(run(EU, "delete orders gone/2"));
  }

  /** Their directories still have the wrapped data key, and know of no erasure. */
  private void assertOldDisksAreUseless() {
    assertReadable("kept");
    assertReadable("open");
    eventually(() ->
        assertRefused(
            EU, "subject list", 3, "gone on eu-west-a", "gone on us-east-a", "no such file"));
    for (String region : List.of(EU, US)) {
      eventually(() ->
          assertRefused(
              region, "get orders gone/1 -c eventual --timeout 1", 3, "does not have the key"));
    }
    eventually(() ->
        assertRefused(EU, "scan orders gone -c eventual --timeout 1", 3, "does not have the key"));

    eventually(() -> done(run(EU, "subject erase gone --yes")));
    assertRefused(US, "get orders gone/1 -c eventual", 1);
  }

  /** Finding the rows without a subject shows that the search would find the others. */
  private static void assertOnlyRowsWithoutSubjectAreOn(Path disks) throws IOException {
    List<String> withOpenRows = new ArrayList<>();
    try (Stream<Path> files = Files.walk(disks)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertThat(Stream.of("gone", "kept").filter(customer -> content.contains(mark(customer))))
            .as("in %s", file)
            .isEmpty();
        if (content.contains(mark("open"))) {
          withOpenRows.add(disks.relativize(file).toString());
        }
      }
    }
    for (String region : List.of(EU, US)) {
      assertThat(withOpenRows)
          .anyMatch(file -> file.startsWith("data-" + region + "/raft"))
          .anyMatch(file -> file.startsWith("data-" + region + "/partition"));
    }
  }

  private String lostNotes() throws RefusedException {
    try (IsochroneClient client = connect()) {
      List<Value> values = new ArrayList<>();
      Bytes from = Bytes.EMPTY;
      do {
        ConflictPage page = client.table("notes").conflicts(from, 0);
        page.conflicts()
            .forEach(
                lost -> lost.document().ifPresent(row -> values.addAll(row.fields().values())));
        from = page.next();
      } while (!from.isEmpty());
      return values.stream()
          .map(value -> ((Value.Text) value).value())
          .collect(Collectors.joining(" "));
    }
  }

  /** A part of each of the customer's values, which does not compress. */
  private static String mark(String customer) {
    return UUID.nameUUIDFromBytes(customer.getBytes(StandardCharsets.UTF_8))
        .toString()
        .replace("-", "")
        .substring(0, LEAK_BYTES);
  }

  private static String canary(String customer, String place) {
    return mark(customer) + "-" + place;
  }

  private static String json(String customer, String place) {
    return "{\"v\":\"" + canary(customer, place) + "\"}";
  }

  private void start() {
    cluster.startControllers(EU, US, SmallRegions.WITNESS);
    cluster.startNodes(EU, US);
  }

  /** A clean stop writes the rows to the stores. */
  private void stopCleanly() {
    cluster.closeNodes(EU, US);
    cluster.stop(EU, US, SmallRegions.WITNESS);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private IsochroneClient connect() throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(EU)).withTimeout(Duration.ofSeconds(60)));
  }

  private void assertRefused(String region, String line, int code, String... texts) {
    Command command = run(region, line);
    assertThat(command.code()).as("%s", command).isEqualTo(code);
    for (String text : texts) {
      assertThat((command.out() + command.err()).replaceAll("  +", "  ")).contains(text);
    }
  }

  private Command run(String region, String line) {
    String withTimeout = line.contains("--timeout") ? line : line + " --timeout 60";
    return Command.at(cluster.endpoint(region), withTimeout.split(" ", -1));
  }
}
