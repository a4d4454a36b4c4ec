package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static dev.isochrone.chaos.access.SecuredCluster.refusalOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.api.v1.TransactionsGrpc;
import dev.isochrone.chaos.docs.JavaSnippets;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Isolation;
import dev.isochrone.client.Load;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.client.TypedTable;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.boot.ZoneNode;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Transactions as users meet them: in Java, over gRPC and in the shell, under access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class UserTransactionsTest {
  private static final Account ADA = new Account("eu-west", "ada", 100);
  private static final Account BOB = new Account("us-east", "bob", 100);
  private static final Account EVE = new Account("eu-west", "eve", 0);
  private static final ScanOptions STRONG = ScanOptions.DEFAULT.withConsistency(Consistency.STRONG);

  private Path dir;
  private SecuredCluster cluster;
  private IsochroneClient client;
  private TypedTable<Account> accounts;

  record Account(String region, String owner, long balance) {
    Key key() {
      return Key.of(region, owner);
    }

    Account plus(long amount) {
      return new Account(region, owner, balance + amount);
    }
  }

  @BeforeAll
  void start(@TempDir Path scratch) throws Exception {
    dir = scratch;
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    await().atMost(DEADLINE).until(() -> formatLevel(EU) > 0 && formatLevel(US) > 0);
    cluster.administer(
        "residency create us --regions us-east",
        "table create accounts --key region:string,owner:string --locality regional-by-row --transactional",
        "table create taxes --key id:int64 --pinned us-east --residency us --transactional",
        "table create plain --key id:int64 --pinned eu-west",
        "grant admin to cert:local",
        "auth enable");
    client = cluster.connect(LOCAL);
    accounts = client.table("accounts", Account.class);
  }

  private ZoneNode node(Region region) {
    return cluster.servers().node(cluster.node(region).id()).orElseThrow();
  }

  private int formatLevel(Region region) {
    return node(region).status().around().formatLevel();
  }

  @BeforeEach
  void resetBalances() throws RefusedException {
    accounts.put(ADA);
    accounts.put(BOB);
    accounts.delete(EVE.key());
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void transact_twoRegions_writesBothRows_andItsSessionSeesThem() throws Exception {
    Session session = client.session();
    TypedTable<Account> own = session.table("accounts", Account.class);

    Transaction.Committed committed =
        client.transact(tx -> {
          List<Optional<Account>> both = tx.getAllForUpdate(own, List.of(ADA.key(), BOB.key()));
          tx.put(own, both.get(0).orElseThrow().plus(-30));
          tx.put(own, both.get(1).orElseThrow().plus(30));
        });

    assertThat(committed.roundTrips()).isPositive();
    assertThat(session.token()).isEqualTo(committed.sessionToken());
    assertThat(own.get(BOB.key())).contains(BOB.plus(30));
    assertThat(accounts.list(ScanRange.ALL, STRONG.withPageSize(1)))
        .containsExactlyInAnyOrder(ADA.plus(-30), BOB.plus(30));
    assertThat(node(EU).metrics().metrics().text())
        .containsPattern("isochrone_transactions_total\\{result=\"committed\"} [1-9]")
        .contains("isochrone_transactions_open 0.0", "isochrone_transactions_in_doubt 0.0")
        .contains("isochrone_transactions_recovered_total");
  }

  @Test
  void transact_rowChangesAfterItsRead_repeatsOnce() throws Exception {
    AtomicInteger runs = new AtomicInteger();

    Transaction.Committed committed =
        client.transact(tx -> {
          Account ada = tx.get(accounts, ADA.key()).orElseThrow();
          if (runs.incrementAndGet() == 1) {
            accounts.put(ADA.plus(1));
          }
          tx.put(accounts, ada.plus(10));
        });

    assertThat(committed.attempts()).isEqualTo(2);
    assertThat(accounts.get(ADA.key())).contains(ADA.plus(11));
  }

  @Test
  void transact_secondTableIsResidentElsewhere_movesThere() throws Exception {
    Table taxes = client.table("taxes");

    Transaction.Committed committed =
        client.transact(tx -> {
          long balance = tx.get(accounts, ADA.key()).orElseThrow().balance();
          tx.put(taxes, KeyForm.of(1), Document.of(Map.of("due", balance / 10)));
        });

    assertThat(committed.attempts()).isEqualTo(2);
    assertThat(taxes.get("1").document().orElseThrow().getLong("due")).isEqualTo(10);
  }

  @Test
  void statements_seeOwnWrites_untilRolledBack() throws Exception {
    try (Transaction tx = client.begin()) {
      tx.put(accounts, EVE);
      tx.savepoint("before");
      tx.delete(accounts, ADA.key());
      assertThat(tx.list(accounts, ScanRange.ALL)).containsExactlyInAnyOrder(EVE, BOB);

      tx.rollBackTo("before");
      assertThatThrownBy(() -> tx.rollBackTo("other")).isInstanceOf(RefusedException.class);
      assertThat(tx.get(accounts, ADA.key())).contains(ADA);
    }

    assertThat(accounts.get(EVE.key())).isEmpty();
  }

  @Test
  void commit_afterCaughtRefusalOfAWaitingWrite_writesNothing() throws Exception {
    try (Transaction tx = client.begin()) {
      tx.put(accounts, ADA.plus(-30));
      tx.put(client.table("plain"), KeyForm.of(1), Document.EMPTY);
      tx.put(accounts, BOB.plus(30));

      assertThatThrownBy(() -> tx.get(accounts, ADA.key())).hasMessageContaining("transactional");
      assertThatThrownBy(tx::commit).hasMessageContaining("transactional");
    }

    assertThat(accounts.get(ADA.key())).contains(ADA);
  }

  @Test
  void vanishedClient_leavesNoLockAndNoWrite() throws Exception {
    IsochroneClient vanishing = cluster.connect(LOCAL);
    Transaction tx = vanishing.begin();
    tx.put(accounts, tx.getForUpdate(accounts, ADA.key()).orElseThrow().plus(1));
    tx.flush();
    assertThat(cluster.administer("transactions -o json")).contains(tx.id());

    vanishing.close();

    await().atMost(DEADLINE).until(() -> !cluster.administer("transactions").contains(tx.id()));
    assertThat(
            client.<Optional<Account>>transactAndGet(
                next -> next.getForUpdate(accounts, ADA.key())))
        .contains(ADA);
  }

  /** Only the server's pings can notice it: the transaction could stay for five minutes. */
  @Test
  void vanishedMachine_leavesNoLockAndNoWrite() throws Exception {
    TransactionRequest request =
        TextFormat.parse(
            """
            statement { begin {} }
            statement { get { table: "accounts" key { text: "eu-west/ada" } for_update: true } }
            statement { delete { table: "accounts" key { text: "eu-west/ada" } } }
            """,
            TransactionRequest.class);
    try (FreezingRelay relay = new FreezingRelay(cluster.node(EU).client().port());
        Channels channels = cluster.channels(Optional.of(cluster.certificate(LOCAL)), "")) {
      var stream = TransactionsGrpc.newBlockingV2Stub(channels.to(relay.address())).run();
      stream.write(request);
      assertThat(stream.read().getOpen()).isTrue();
      assertThat(node(EU).metrics().metrics().text()).contains("isochrone_transactions_open 1.0");

      relay.freeze();

      await()
          .atMost(DEADLINE)
          .until(() -> node(EU).metrics().metrics().text().contains("transactions_open 0.0"));
      client.transact(tx -> assertThat(tx.getForUpdate(accounts, ADA.key())).contains(ADA));
    }
  }

  @Test
  void statements_needTheGrantsOfPlainRequests_andAValidToken() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), "correct horse battery");
    cluster.administer(
        "user create teller --password-file " + password,
        "grant writer where home in eu-west and action in read,write to teller",
        "user create auditor --password-file " + password,
        "grant reader to auditor");
    AtomicReference<String> token =
        new AtomicReference<>(
            Access.login(cluster.config(EU), "teller", "correct horse battery").text());
    try (IsochroneClient teller =
        IsochroneClient.connect(cluster.config(EU).withToken(token::get))) {
      teller.transact(tx -> tx.put(accounts, tx.get(accounts, ADA.key()).orElseThrow().plus(1)));

      for (Transaction.Body forbidden :
          List.<Transaction.Body>of(
              tx -> tx.getAll(accounts, List.of(ADA.key(), BOB.key())),
              tx -> tx.list(accounts, ScanRange.ALL),
              tx -> tx.put(accounts, BOB),
              tx -> tx.delete(accounts, ADA.key()))) {
        assertThat(refusalOf(() -> teller.transact(forbidden))).contains(RefusalCode.NOT_PERMITTED);
      }
      Transaction.Body losesItsToken =
          tx -> {
            tx.put(accounts, ADA.plus(2));
            tx.flush();
            token.set("e30.e30.e30");
          };
      assertThat(refusalOf(() -> teller.transact(losesItsToken)))
          .contains(RefusalCode.NOT_AUTHENTICATED);
    }

    String ofReader = Access.login(cluster.config(EU), "auditor", "correct horse battery").text();
    try (IsochroneClient reader =
        IsochroneClient.connect(cluster.config(EU).withToken(() -> ofReader))) {
      reader.transact(tx -> assertThat(tx.get(accounts, ADA.key())).isPresent());
      assertThat(refusalOf(() -> reader.transact(tx -> tx.getForUpdate(accounts, ADA.key()))))
          .contains(RefusalCode.NOT_PERMITTED);
    }

    assertThat(accounts.get(ADA.key())).contains(ADA.plus(1));
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.administer("audit export").lines())
                .anySatisfy(record ->
                    assertThat(record)
                        .contains("teller", "Data/Delete", "transaction ", "NOT_PERMITTED")));
  }

  @Test
  void run_oneRequestWithoutTheClient_commitsAtAnyNode() throws Exception {
    TransactionRequest request =
        TextFormat.parse(
            """
            statement { begin { caller_region: "eu-west" } }
            statement { put { table: "accounts" key { text: "/ada" }
                              document { fields { field { key: "balance" value { int64: 7 } } } } } }
            statement { get { table: "accounts" key { text: "us-east/bob" } } }
            statement { commit {} }
            """,
            TransactionRequest.class);

    try (Channels channels = cluster.channels(Optional.of(cluster.certificate(LOCAL)), "")) {
      TransactionAnswer answer =
          Rpcs.firstAnswer(
              channels.to(cluster.node(US).client()), TransactionsGrpc.getRunMethod(), request);

      assertThat(answer.getResultList()).as(answer.toString()).hasSize(4);
      assertThat(answer.getResult(2).getRow(0).getDocument().getFields().getFieldMap())
          .containsKey("balance");
    }
    assertThat(accounts.get(ADA.key())).contains(ADA.plus(-93));
  }

  @Test
  void load_followsTheGrantsAndResidencyOfItsTables_andIsAudited(@TempDir Path classes)
      throws Exception {
    var _ = cluster.issue("clerk", Optional.empty());
    cluster.administer(
        "grant schema on taxes to cert:clerk",
        "grant writer on taxes to cert:clerk",
        "grant reader on plain to cert:clerk");
    try (IsochroneClient clerk = cluster.connect("clerk")) {
      assertThat(refusalOf(() -> clerk.load("taxes", "plain"))).contains(RefusalCode.NOT_PERMITTED);
      try (Load load = client.load("plain")) {
        String put = "put " + load.hiddenTable("plain") + " 1 {}";
        assertThat(cluster.runAs("clerk", put).output()).contains("NOT_PERMITTED");
      }

      JavaSnippets.run("docs/developing/loads.md", classes, clerk);
    }

    assertThat(cluster.administer("scan taxes --region us-east")).contains("19", "1 row");
    assertThat(cluster.runAs(LOCAL, "scan taxes --region eu-west").output())
        .doesNotContain("served by eu-west");
    assertThat(cluster.administer("audit export").lines())
        .anySatisfy(line -> assertThat(line).contains("clerk", "Loads/Commit", "default.taxes"));
  }

  @Test
  void page_javaRuns(@TempDir Path classes) throws Exception {
    JavaSnippets.run("docs/guarantees/transactions.md", classes, client);

    assertThat(accounts.list(ScanRange.ALL, STRONG))
        .containsExactlyInAnyOrder(ADA.plus(-30), BOB.plus(30), EVE);
  }

  @Test
  void readCommitted_rowChangesAfterItsRead_seesThatAndCommits() throws Exception {
    try (Transaction tx = client.begin(Isolation.READ_COMMITTED)) {
      assertThat(tx.get(accounts, ADA.key())).contains(ADA);
      accounts.put(ADA.plus(1));
      assertThat(tx.get(accounts, ADA.key())).contains(ADA.plus(1));
      tx.put(accounts, EVE);
      tx.commit();
    }

    assertThat(shell("begin --read-committed\nget accounts eu-west/eve\ncommit\n").exit()).isZero();
  }

  @Test
  void shell_commitsItsStatementsTogether_andRollsBackAtItsEnd() throws Exception {
    SecuredCluster.Result result =
        shell(
            """
            begin
            get accounts eu-west/ada --for-update
            put accounts eu-west/ada '{"balance": 70}'
            savepoint paid
            delete accounts us-east/bob
            rollback to paid
            scan accounts us-east
            commit
            begin
            delete accounts eu-west/ada
            batch accounts '{"delete": "us-east/bob"}'
            """);

    assertThat(result.output())
        .containsSubsequence(
            "{\"balance\":100}",
            "us-east/bob",
            "committed at",
            "'batch' does not run",
            "rolled back");
    assertThat(result.exit()).isEqualTo(ExitCode.INPUT.number());
    assertThat(accounts.get(ADA.key())).contains(ADA.plus(-30));
    assertThat(accounts.get(BOB.key())).contains(BOB);
  }

  private SecuredCluster.Result shell(String script) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(script.getBytes(UTF_8)));
    try {
      return cluster.runAs(LOCAL, "shell");
    } finally {
      System.setIn(before);
    }
  }
}
