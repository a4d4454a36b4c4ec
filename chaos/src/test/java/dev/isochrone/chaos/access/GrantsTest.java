package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static dev.isochrone.chaos.access.SecuredCluster.refusalOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.DeleteRequest;
import dev.isochrone.api.v1.Fields;
import dev.isochrone.api.v1.OpenSessionAnswer;
import dev.isochrone.api.v1.OpenSessionRequest;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.wire.traffic.KeyTraffic;
import dev.isochrone.zone.boot.ZoneNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Conditions of grants, and changes of them while clients run. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GrantsTest {
  private static final Document ROW = Document.of(Map.of("name", new Value.Text("Lyon")));
  private static final String PASSWORD = "correct horse battery";

  private Path dir;
  private SecuredCluster cluster;

  @BeforeAll
  void start(@TempDir Path scratch) throws Exception {
    dir = scratch;
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    cluster.createOrders();
    Files.writeString(dir.resolve("password"), PASSWORD + "\r\n");
    cluster.administer(
        "residency create eu --regions eu-west", "grant admin to cert:local", "auth enable");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void enable_callerWouldLoseRights_showsThemAndChangesNothing() throws Exception {
    cluster.administer("auth disable");
    try (IsochroneClient old = connect("old", Optional.empty())) {
      old.table("orders").put("FR/1", ROW);
      cluster.administer(
          "grant reader on orders to cert:old", "grant writer where home in eu to cert:old");
      old.table("orders").put("US/1", ROW);

      SecuredCluster.Result preview = cluster.runAs(LOCAL, "auth enable");

      assertThat(preview.exit()).isEqualTo(ExitCode.LATER.number());
      assertThat(preview.output()).containsPattern("cert:old +write +default.orders +some homes");
      assertThat(cluster.runAs("old", "auth enable --yes").output())
          .contains("lock you out", "grant admin to cert:old");
      old.table("orders").put("US/1", ROW);
      cluster.administer("auth enable --yes");
      old.table("orders").put("FR/1", ROW);
      assertThat(refusalOf(() -> old.table("orders").put("US/1", ROW)))
          .contains(RefusalCode.NOT_PERMITTED);
    } finally {
      cluster.administer("auth enable --yes");
    }
  }

  @Test
  void grant_unknownTable_warns() {
    assertThat(cluster.administer("grant reader on odrers to cert:typo"))
        .contains("there is no table default.odrers");
    assertThat(cluster.administer("grant reader on orders to cert:typo")).doesNotContain("warning");
    cluster.administer(
        "revoke reader on odrers from cert:typo", "revoke reader on orders from cert:typo");
  }

  @Test
  void homeCondition_ofOwnRole_limitsRowsAndScans_andFollowsMoves() throws Exception {
    cluster.administer(
        "role create shop",
        "grant writer on orders where home in eu to shop",
        "grant shop to cert:shop");
    try (IsochroneClient shop = connect("shop", Optional.empty())) {
      Table orders = shop.table("orders");
      orders.put("FR/1", ROW);

      assertThat(orders.get("FR/1").isFound()).isTrue();
      assertThat(refusalOf(() -> orders.get("US/1"))).contains(RefusalCode.NOT_PERMITTED);
      assertThat(refusalOf(() -> orders.delete("US/404"))).contains(RefusalCode.NOT_PERMITTED);
      assertThat(cluster.runAs("shop", "scan orders FR").output()).contains("Lyon");
      assertThat(cluster.runAs("shop", "scan orders US").output())
          .contains("NOT_PERMITTED", "default.orders", "the condition 'home in eu-west'");
      assertThat(cluster.runAs("shop", "scan orders").output()).contains("NOT_PERMITTED");

      cluster.administer("home move orders FR --to us-east");
      await()
          .atMost(DEADLINE)
          .until(() ->
              refusalOf(() -> orders.get("FR/1")).equals(Optional.of(RefusalCode.NOT_PERMITTED)));
    } finally {
      cluster.administer("home move orders FR --to eu-west");
    }
  }

  @Test
  void past_olderThanFiveMinutes_needsTheActionHistoryForItsHome() throws Exception {
    cluster.administer(
        "put orders FR/40 {}", "put orders US/40 {}", "grant reader on orders to cert:analyst");
    var _ = cluster.issue("analyst", Optional.empty());
    List<String> ofThePast =
        List.of("get orders ?/40 --as-of -6m", "scan orders ? --as-of -6m", "history orders ?/40");

    assertThat(asAnalyst("get orders FR/40 --as-of -0s")).contains("{}");
    assertThat(asAnalyst("scan orders FR -c snapshot")).contains("as of");
    for (String command : ofThePast) {
      assertThat(asAnalyst(command.replace("?", "FR"))).contains("NOT_PERMITTED", "history");
    }

    cluster.administer(
        "grant admin on orders where action in read,history and home in eu to cert:analyst");

    await().atMost(DEADLINE).until(() -> asAnalyst("history orders FR/40").contains("{}"));
    for (String command : ofThePast) {
      assertThat(asAnalyst(command.replace("?", "FR"))).doesNotContain("NOT_PERMITTED");
      assertThat(asAnalyst(command.replace("?", "US"))).contains("NOT_PERMITTED");
    }
    assertThat(asAnalyst("history purge orders --yes")).contains("NOT_PERMITTED");
  }

  private String asAnalyst(String command) {
    return cluster.runAs("analyst", command).output();
  }

  @Test
  void forwardedRequests_andBatches_areCheckedAtTheFirstNode() throws Exception {
    cluster.administer("grant writer where action in write and home in us-east to cert:sensor");
    try (Channels channels =
        cluster.channels(Optional.of(cluster.issue("sensor", Optional.empty())), "")) {
      DataGrpc.DataBlockingStub data =
          DataGrpc.newBlockingStub(channels.to(cluster.node(EU).client()));
      RequestHeader header =
          new RequestHeader("test", Optional.empty(), /* noForward= */ false, Optional.empty());
      Function<List<RowWrite>, Callable<?>> write =
          rows ->
              () ->
                  data.write(
                      RequestWire.toWrite(new WriteRequest(header, TableName.parse("orders"), rows))
                          .orThrow());
      RowWrite put = RowWrite.put(new KeyForm.Text("US/7"), ROW);

      assertThat(refusalOf(write.apply(List.of(put, RowWrite.delete(new KeyForm.Text("US/8"))))))
          .contains(RefusalCode.NOT_PERMITTED);
      assertThat(refusalOf(write.apply(List.of(put.onlyIf(Condition.Absent.ABSENT)))))
          .contains(RefusalCode.NOT_PERMITTED);
      assertThat(refusalOf(write.apply(List.of(put, RowWrite.put(new KeyForm.Text("FR/7"), ROW)))))
          .contains(RefusalCode.NOT_PERMITTED);
      assertThat(cluster.runAs(LOCAL, "get orders US/7").exit())
          .isEqualTo(ExitCode.NEGATIVE.number());
      await().atMost(DEADLINE).until(() -> refusalOf(write.apply(List.of(put))).isEmpty());
    }
  }

  @Test
  void forwardedScan_isCheckedAtTheFirstNode() throws Exception {
    ScanRequest.Builder scan = ScanRequest.newBuilder().setTable("orders");
    scan.getPrefixBuilder().addComponentBuilder().setString("US");
    try (Channels caller =
        cluster.channels(Optional.of(cluster.issue("clerk", Optional.empty())), "")) {
      Callable<?> firstPage = () -> data(caller, EU).scan(scan.build()).next();

      assertThat(refusalOf(firstPage)).contains(RefusalCode.NOT_PERMITTED);
      cluster.administer("grant reader where home in us-east to cert:clerk");
      await().atMost(DEADLINE).until(() -> refusalOf(firstPage).isEmpty());
    }
  }

  @Test
  void callerCondition_trustsTheCertificate_notTheRequest() throws Exception {
    cluster.administer(
        "grant reader where caller in eu to cert:paris",
        "grant reader where caller in eu to cert:boston");
    TlsConfig unused = cluster.issue("paris", Optional.of(EU));
    unused = cluster.issue("boston", Optional.of(US));

    assertThat(cluster.runAs("paris", "scan orders US --region us-east").exit()).isZero();
    assertThat(cluster.runAs("boston", "scan orders US --region eu-west").output())
        .contains("NOT_PERMITTED");
  }

  @Test
  void writeSession_ofAnotherCaller_isRefused_andGoesOnAtEveryNode() throws Exception {
    cluster.administer("grant writer to cert:ann", "grant writer to cert:bob");
    ZoneNode first = cluster.servers().node(cluster.node(EU).id()).orElseThrow();
    await().atMost(DEADLINE).until(() -> first.status().around().formatLevel() > 0);
    try (Channels ann = cluster.channels(Optional.of(cluster.issue("ann", Optional.empty())), "");
        Channels bob = cluster.channels(Optional.of(cluster.issue("bob", Optional.empty())), "")) {
      OpenSessionAnswer session =
          data(ann, EU).openSession(OpenSessionRequest.getDefaultInstance());
      PutRequest put = putIn(session, 1_000);
      DeleteRequest delete =
          DeleteRequest.newBuilder()
              .setHeader(put.getHeader())
              .setTable(put.getTable())
              .setKey(put.getKey())
              .build();
      var batch = dev.isochrone.api.v1.WriteRequest.newBuilder().setHeader(put.getHeader());
      batch.setTable(put.getTable()).addRowBuilder().setKey(put.getKey());

      assertThat(refusalOf(() -> data(bob, EU).put(put))).contains(RefusalCode.SESSION_EXPIRED);
      assertThat(refusalOf(() -> data(bob, EU).delete(delete)))
          .contains(RefusalCode.SESSION_EXPIRED);
      assertThat(refusalOf(() -> data(bob, EU).write(batch.build())))
          .contains(RefusalCode.SESSION_EXPIRED);
      assertThat(refusalOf(() -> data(ann, US).put(putIn(session, 1)))).isEmpty();
    }
  }

  private DataGrpc.DataBlockingStub data(Channels caller, Region region) {
    return DataGrpc.newBlockingStub(caller.to(cluster.node(region).client()));
  }

  private static PutRequest putIn(OpenSessionAnswer session, long sequence) {
    PutRequest.Builder put = PutRequest.newBuilder().setTable("orders");
    put.getKeyBuilder().setText("US/70");
    put.getDocumentBuilder().setFields(Fields.getDefaultInstance());
    put.getHeaderBuilder()
        .setSession(session.getSession())
        .setSessionTime(session.getSessionTime())
        .setSequence(sequence)
        .setLowestUnanswered(sequence);
    return put.build();
  }

  @Test
  void openStream_obeysRevocation_newPassword_andNewToken() throws Exception {
    cluster.administer(
        "user create alice --password-file " + dir.resolve("password"), "grant reader to alice");
    AtomicReference<String> token =
        new AtomicReference<>(Access.login(cluster.config(EU), "alice", PASSWORD).text());
    try (IsochroneClient alice =
        IsochroneClient.connect(cluster.config(EU).withToken(token::get))) {
      Callable<?> get = () -> alice.table("orders").get("US/1");
      assertThat(refusalOf(get)).isEmpty();

      cluster.administer("revoke reader from alice");
      assertThat(refusalOf(get)).contains(RefusalCode.NOT_PERMITTED);
      cluster.administer("grant reader to alice");
      assertThat(
              refusalOf(
                  () -> alice.access().changePassword("not the old password", "another password")))
          .contains(RefusalCode.NOT_AUTHENTICATED);
      assertThat(
              alice
                  .access()
                  .awaitNodes(alice.access().changePassword(PASSWORD, "another password")))
          .isEmpty();
      assertThat(refusalOf(get)).contains(RefusalCode.NOT_AUTHENTICATED);
      token.set(Access.login(cluster.config(US), "alice", "another password").text());
      assertThat(refusalOf(get)).isEmpty();
    }
  }

  @Test
  void hot_showsKeysOnlyToCallersThatMayReadThem() throws Exception {
    cluster.administer("grant operator to cert:watcher");
    try (IsochroneClient watcher = connect("watcher", Optional.empty());
        IsochroneClient reader = cluster.connect(LOCAL)) {
      Function<IsochroneClient, Callable<List<KeyTraffic>>> keys =
          client ->
              () ->
                  client.traffic().hot(Optional.empty(), Optional.of(US)).stream()
                      .flatMap(region ->
                          Stream.concat(
                              region.rows().stream(),
                              region.partitions().stream()
                                  .flatMap(partition -> partition.busiestKey().stream())))
                      .toList();
      await()
          .atMost(DEADLINE)
          .until(() -> {
            for (int i = 0; i < 100; i++) {
              var _ = reader.table("orders").get("US/1");
            }
            return keys.apply(reader).call().size() >= 2;
          });

      assertThat(keys.apply(watcher).call()).isEmpty();
    }
  }

  @Test
  void login_keepsAPrivateToken_untilLogout() throws Exception {
    Path file = dir.resolve("tokens/bob");
    String token = " --token-file " + file;
    String password = " --password-file " + dir.resolve("password");
    cluster.administer("user create bob" + password);

    assertThat(cluster.run("login bob" + password + token).exit()).isZero();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(cluster.run("whoami" + token).output()).containsPattern("principal +bob");
    assertThat(cluster.run("logout" + token).exit()).isZero();
    assertThat(cluster.run("whoami" + token).output()).contains("isochrone login");
  }

  @Test
  void lostAdministrator_serverCertificateTurnsAccessControlOff() throws Exception {
    assertThat(cluster.runAs(LOCAL, "revoke admin from cert:local").output())
        .contains("needs an administrator");
    String disable = "auth disable --controller " + cluster.controller();
    assertThat(cluster.runAs(LOCAL, disable).output()).contains("NOT_TRUSTED");

    await().atMost(DEADLINE).until(() -> cluster.runAs("eu-west-a", disable).exit() == 0);

    await().atMost(DEADLINE).until(() -> cluster.administer("whoami").contains("off"));
    assertThat(refusalOf(() -> IsochroneClient.connect(cluster.config(EU))))
        .contains(RefusalCode.NOT_TRUSTED);
    cluster.administer("auth enable --yes");
  }

  @Test
  void auditLog_hasChangesAndRefusals_withoutKeys() throws Exception {
    var _ = cluster.issue("mallory", Optional.empty());
    cluster.administer("grant reader on orders to cert:mallory");
    assertThat(cluster.runAs("mallory", "table drop orders --yes").output())
        .contains("NOT_PERMITTED");
    assertThat(
            cluster.runAs("mallory", "put orders FR/918273645 {\"v\":\"hidden-value\"}").output())
        .contains("NOT_PERMITTED");

    await().atMost(DEADLINE).until(() -> cluster.administer("audit export").contains("Data/Put"));

    List<String> records =
        cluster
            .administer("audit export")
            .lines()
            .filter(line -> line.contains("mallory"))
            .toList();
    assertThat(records)
        .satisfiesExactly(
            record ->
                assertThat(record).contains("cert:local", "Access/Grant", "started", "127.0.0.1"),
            record -> assertThat(record).contains("cert:local", "Access/Grant", "done"),
            record ->
                assertThat(record).contains("Tables/DropTable", "default.orders", "NOT_PERMITTED"),
            record ->
                assertThat(record)
                    .contains("Data/Put", "NOT_PERMITTED")
                    .doesNotContain("918273645", "hidden-value"));
    cluster.administer("audit verify");
  }

  private IsochroneClient connect(String name, Optional<Region> region) throws Exception {
    var _ = cluster.issue(name, region);
    return cluster.connect(name);
  }
}
