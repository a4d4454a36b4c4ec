package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.errorprone.annotations.FormatMethod;
import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.client.TypedTable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.wire.cluster.LinkOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region of real controllers and nodes fails during transfers between its accounts. */
@Tag("full")
class TransactionFailoverTest {
  private static final List<String> REGIONS = List.of("ap-south", "eu-west", "us-east");
  private static final String FAILED = "us-east";
  private static final int ACCOUNTS = 8;

  @TempDir private Path dir;
  private SmallRegions cluster;
  private IsochroneClient client;
  private TypedTable<Account> accounts;
  private String heir = "ap-south";
  private String third = "eu-west";

  record Account(String region, long id, long balance) {
    Account plus(long amount) {
      return new Account(region, id, balance + amount);
    }
  }

  @BeforeEach
  void openAccounts() throws Exception {
    String[] all = REGIONS.toArray(String[]::new);
    cluster = new SmallRegions(dir, all);
    String file = cluster.describe(REGIONS, List.of());
    cluster.startControllers(all);
    done(Command.run("init", "-f", file));
    cluster.startNodes(all);
    eventually(() -> done(run("table create accounts --key region,id:int64 --transactional")));
    eventually(() -> assertThat(cluster.directory(FAILED).tables()).hasSize(1));
    client = connect(FAILED);
    accounts = client.table("accounts", Account.class);
    client.transact(tx -> {
      for (int id = 0; id < ACCOUNTS; id++) {
        tx.put(accounts.with(WriteConcern.ALL), new Account(FAILED, id, 0));
      }
    });
    heir = preview().at("/tables/0/heir").asText();
    third = heir.equals(all[0]) ? all[1] : all[0];
    // This table has no other heir, so the standby is never replaced.
    done(run("residency create pair --regions %s,%s", FAILED, heir));
    eventually(() ->
        done(
            run(
                "table create resident --key id --pinned %s --residency pair --transactional",
                FAILED)));
  }

  @AfterEach
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    client.close();
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void failover_linkPausedDuringTransfers_losesWholeWhatThePreviewCounted() throws Exception {
    pauseDuringTransfers();
    client.transact(tx -> {
      tx.put(accounts, new Account(FAILED, ACCOUNTS, 100));
      tx.put(accounts, new Account(third, ACCOUNTS, -100));
    });

    eventually(() -> assertThat(preview().path("lost_transactions_exact").asBoolean()).isTrue());
    JsonNode preview = preview();
    int lost = preview.path("lost_transactions").asInt();
    int lostWrites = preview.path("lost_writes").asInt();
    assertThat(preview.path("warnings").toString()).doesNotContain("tear");
    assertThat(done(run("region failover %s --to %s --dry-run --timeout 60", FAILED, third)))
        .contains("the standby of default.accounts is " + heir);

    cluster.stop(FAILED);
    assertThat(run("region forget %s --lost --yes", FAILED).err())
        .contains("first run 'isochrone region failover us-east'");
    assertThat(run("status").out())
        .contains("lost for good: isochrone region failover us-east, then");
    JsonNode failover = json(run("region failover %s --isolated --timeout 60 -o json", FAILED));
    assertThat(failover.path("cut")).isEqualTo(preview.at("/tables/0/complete_up_to"));
    assertThat(failover.path("lost_writes_exact").asBoolean()).isFalse();
    // The heir has recorded what it reverted, and goes on with what only the third region has.
    assertThat(records())
        .isNotEmpty()
        .hasSizeBetween(failover.path("lost_writes").asInt(), lostWrites);
    assertThat(balances()).contains(new Account(FAILED, ACCOUNTS, 100));
    assertThat(total()).isZero();

    cluster.startControllers(FAILED);
    cluster.startNodes(FAILED);
    eventually(() -> done(run("replication resume --from %s --to %s", FAILED, heir)));
    done(run("region failback %s --timeout 60", FAILED));
    assertThat(records()).hasSize(lostWrites);
    assertThat(records().stream().map(record -> record.path("committed_at")).distinct())
        .hasSize(lost);
    assertThat(done(run("conflicts list accounts --region %s", heir))).contains("TRANSACTION");
    Command replay = run("conflicts replay accounts --all --region %s", heir);
    assertThat(replay.out())
        .containsPattern(
            "replayed +0\nskipped +" + lostWrites + ", because the table is transactional");
    assertThat(replay.code()).isEqualTo(ExitCode.READ_AGAIN.number());
    assertThat(total()).isZero();
    assertThat(json(run("lost replay --all --timeout 60 -o json")).path("replayed").asInt())
        .isEqualTo(lost);
    assertThat(total()).isZero();
    assertThat(
            done(
                run(
                    "conflicts replay accounts %s --overwrite --region %s",
                    records().get(0).path("id").asText(), heir)))
        .contains("replayed");
  }

  @Test
  void failover_heirIsDown_saysWhatTheCutWaitsForAndCanKeepAll() throws Exception {
    cluster.stopNode(heir);
    client.transact(
        Transaction.Options.WAIVE_STANDBYS,
        tx -> { // It needs no standby.
          tx.put(accounts, new Account(FAILED, 0, 0));
          tx.put(accounts, new Account(third, 0, 0));
        });
    cluster.stopNode(FAILED);
    for (String flags : List.of("--isolated", "--keep-all")) {
      Command waiting =
          at(third, "region failover %s %s --wait 0 --timeout 60".formatted(FAILED, flags));
      assertThat(waiting.out()).as("%s", waiting).contains("cut waits for");
      assertThat(waiting.code()).isEqualTo(ExitCode.LATER.number());
    }
    assertThat(at(third, "status").out()).contains("reverted its torn transactions");
    eventually(() ->
        assertThat(at(third, "region failover us-east --wait 0").out())
            .containsPattern("cut waits for +" + heir));

    cluster.startNodes(heir);

    assertThat(done(run("region failover %s", FAILED))).contains("have kept all");
    assertThat(balances()).hasSize(ACCOUNTS + 1);
    done(run("region forget %s --lost --yes --wait 60", FAILED));
  }

  /** Leaves the heir with transfers that it must revert, and without the last ones. */
  private void pauseDuringTransfers() throws Exception {
    try (IsochroneClient reader = connect(heir)) {
      eventually(() -> {
        setPaused(false);
        transferAround();
        accounts.put(
            new Account(FAILED, ACCOUNTS + 1, 0)); // The other partition knows nothing of its time.
        setPaused(true);
        Optional<HlcTimestamp> cut =
            reader
                .failovers()
                .preview(new Region(FAILED), Optional.empty())
                .tables()
                .get(0)
                .completeUpTo();
        ReadAnswer copy =
            reader.table("accounts").get(FAILED + "/" + (ACCOUNTS + 1), Consistency.EVENTUAL);
        assertThat(copy.header().version().orElseThrow().stamp().at())
            .isGreaterThan(cut.orElseThrow());
      });
    }
    transferAround();
  }

  private void setPaused(boolean isPaused) throws RefusedException {
    assertThat(client.setLinkPaused(new LinkOrder(new Region(FAILED), new Region(heir), isPaused)))
        .hasSize(2);
  }

  /** Moves money from the first account to each other one. */
  private void transferAround() throws Exception {
    for (long to = 1; to < ACCOUNTS; to++) {
      transfer(to);
    }
  }

  private void transfer(long to) throws Exception {
    List<Key> keys = List.of(Key.of(FAILED, 0L), Key.of(FAILED, to));
    client.transact(tx -> {
      List<Optional<Account>> both = tx.getAllForUpdate(accounts, keys);
      tx.put(accounts, both.get(0).orElseThrow().plus(-to));
      tx.put(accounts, both.get(1).orElseThrow().plus(to));
    });
  }

  private long total() throws Exception {
    return balances().stream().mapToLong(Account::balance).sum();
  }

  private List<Account> balances() throws Exception {
    try (IsochroneClient reader = connect(heir)) {
      return reader.transactAndGet(
          tx -> tx.list(reader.table("accounts", Account.class), ScanRange.ALL));
    }
  }

  private JsonNode preview() throws IOException {
    return json(run("region failover %s --dry-run --timeout 60 -o json", FAILED));
  }

  private List<JsonNode> records() throws IOException {
    List<JsonNode> records = new ArrayList<>();
    json(run("conflicts list accounts --region %s --limit 100000 -o json", heir))
        .path("conflicts")
        .forEach(records::add);
    return records;
  }

  private IsochroneClient connect(String region) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(region)).withTimeout(Duration.ofSeconds(60)));
  }

  @FormatMethod
  private Command run(String line, Object... arguments) {
    return at(heir, String.format(Locale.ROOT, line, arguments));
  }

  private Command at(String region, String line) {
    return Command.at(cluster.endpoint(region), line.split(" ", -1));
  }

  private static JsonNode json(Command command) throws IOException {
    return new ObjectMapper().readTree(done(command));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(assertion);
  }
}
