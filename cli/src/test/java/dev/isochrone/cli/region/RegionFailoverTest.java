package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.FormatMethod;
import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Regions of real controllers and nodes fail, while a client of the failed one stays open. */
@Tag("full")
class RegionFailoverTest {
  private static final List<String> REGIONS = List.of("ap-south", "eu-west", "us-east");

  @TempDir private Path dir;
  private SmallRegions cluster;

  /** Has the leader of the global directory at first. */
  private String failed;

  private String heir;
  private String third;

  @BeforeEach
  void createCluster() throws IOException {
    String[] all = REGIONS.toArray(String[]::new);
    cluster = new SmallRegions(dir, all);
    String file = cluster.describe(REGIONS, List.of());
    cluster.startControllers(all);
    done(Command.run("init", "-f", file));
    cluster.startNodes(all);
    int leader =
        IntStream.range(0, all.length)
            .filter(i -> cluster.controller(all[i]).isGlobalLeader())
            .findAny()
            .orElse(0);
    failed = all[leader];
    heir = all[(leader + 1) % all.length];
    third = all[(leader + 2) % all.length];
    eventually(() -> done(run("table create users --key region,id:int64")));
    done(run("table create alone --key region,id:int64 --copies none"));
    done(run("table create events --key id:int64 --by-hash %s=1,%s=1", failed, third));
  }

  @AfterEach
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void failover_manualThenWithLeases_losesOnlyWhatThePreviewNamed() throws Exception {
    failOverAndBack();
    fenceAndFailOverAutomatically();
  }

  private void failOverAndBack() throws Exception {
    try (IsochroneClient client = connect()) {
      Table users = client.table("users");
      HlcTimestamp before = HlcTimestamp.endOf(PhysicalClock.system().millis() - 1_000);
      users.with(WriteConcern.ALL).put(key(1), row("replicated"));
      // The write has used one link. The heir's feed has it once both links have passed it.
      assertThat(done(run("watch users --from %s --limit 1", before))).contains("replicated");
      done(run("replication pause --from %s --to %s", failed, heir));

      Feed ahead = users.watch();
      Feed behind = users.watch(FeedScope.ALL, FeedStart.after(before));
      for (int id = 1; id <= 3; id++) {
        users.put(key(id), row("late"));
      }
      assertThat(nextRow(ahead)).contains(row("late"));
      assertThat(nextRow(behind)).contains(row("replicated"));
      assertThat(done(run("region failover %s --to %s --dry-run", failed, heir)))
          .containsPattern("default.users +" + heir + " +20\\S+ +3 +20")
          .containsPattern("default.alone +stays")
          .contains("3 writes, counted by", "'isochrone home move'", "not in [default.events]");
      assertRefused(run("region failover %s", failed), ExitCode.INPUT, "--isolated");
      assertRefused(run("region failover mars --dry-run"), ExitCode.INPUT, "mars is no region");

      cluster.stop(failed);
      assertThat(done(run("region failover %s --to %s --isolated", failed, heir)))
          .containsPattern("default.users +" + heir + " +20\\S+ +all later ones")
          .doesNotContain("home move");
      assertThat(users.get(key(1), Consistency.STRONG).document()).contains(row("replicated"));
      assertThat(users.put(key(2), row("heir")).header().home().region().name()).isEqualTo(heir);
      assertThatThrownBy(ahead::next).hasMessageContaining("the consumer has read further");
      // Corrections of the late writes may come first. They repeat a row, or its absence.
      assertThat(
              Stream.generate(() -> nextRow(behind))
                  .flatMap(Optional::stream)
                  .filter(each -> !each.equals(row("replicated")))
                  .findFirst())
          .contains(row("heir"));
      assertThat(done(run("region failover %s", failed))).contains("was failed over before");
      assertThat(run("status").out()).contains("is failed over", "region failback " + failed);
      assertThat(run("region list").out()).contains("is failed over");

      cluster.startControllers(failed);
      cluster.startNodes(failed);
      assertThat(done(Command.at(cluster.endpoint(failed), "get", "users", key(2))))
          .contains("heir");
      eventually(() ->
          assertRefused(
              run("region failback %s --timeout 1", failed), ExitCode.LATER, "its late writes"));
      done(run("replication resume --from %s --to %s", failed, heir));
      assertThat(done(run("region failback %s --timeout 60", failed))).contains("default.users");
      ReadAnswer back = users.get(key(1), Consistency.STRONG);
      assertThat(back.header().served().region().name()).isEqualTo(failed);
      assertThat(back.document()).contains(row("replicated"));
      assertThat(users.get(key(3), Consistency.STRONG).document()).isEmpty();
      settleLateWrites(users);
    }
  }

  /** The heir has written the second of three rows with late writes. */
  private void settleLateWrites(Table users) throws Exception {
    for (String region : REGIONS) {
      eventually(() ->
          assertThat(done(run("conflicts list users --region %s", region)).lines())
              .filteredOn(line -> line.contains("recorded"))
              .hasSize(3));
    }
    assertRefused(run("conflicts replay users"), ExitCode.INPUT, "--all");
    Command all = run("conflicts replay users --all");
    assertThat(all.out()).as("%s", all).containsPattern("replayed +2\nskipped +1");
    assertThat(all.code()).isEqualTo(ExitCode.READ_AGAIN.number());
    assertThat(users.get(key(3), Consistency.STRONG).document()).contains(row("late"));

    String id =
        done(run("conflicts list users --region %s", failed))
            .lines()
            .filter(line -> line.startsWith(key(2)))
            .findAny()
            .orElseThrow()
            .replaceAll(".* ", "");
    assertRefused(run("conflicts replay users %s", id), ExitCode.READ_AGAIN, "has changed");
    assertThat(done(run("conflicts drop users %s", id))).contains("failover", "dropped");
    assertThat(users.get(key(2), Consistency.STRONG).document()).contains(row("heir"));
    eventually(() ->
        assertThat(done(run("conflicts list users --region %s", third)))
            .contains("dropped", "replayed")
            .doesNotContain("recorded"));
  }

  private void fenceAndFailOverAutomatically() throws Exception {
    assertRefused(run("region leases --length 2s --automatic-after 3s"), ExitCode.INPUT, "two");
    assertThat(done(run("region leases --length 2s --timeout 60"))).contains("2s, in force");
    try (IsochroneClient client = connect()) {
      Table users = client.table("users");
      users.with(WriteConcern.ALL).put(key(1), row("replicated"));

      cluster.stopController(heir);
      cluster.stopController(third);
      eventually(() ->
          assertRefused(
              run("get users %s --timeout 1", key(1)), ExitCode.LATER, "no region lease"));
      eventually(() ->
          assertRefused(
              run("scan users %s -c strong --timeout 1", key(1)),
              ExitCode.LATER,
              "no region lease"));
      assertThat(run("status").out()).contains("no region lease", "recovery/failover.md");
      done(run("get users %s -c eventual --region %s", key(1), failed));
      cluster.startControllers(heir, third);
      users.with(WriteConcern.ALL).put(key(2), row("renewed"));

      done(run("region leases --length 2s --automatic-after 4s --timeout 60"));
      cluster.stop(failed);
      assertThat(users.get(key(2), Consistency.STRONG).document()).contains(row("renewed"));
      done(run("region forget %s --lost --yes --wait 60", failed));
      users.put(key(2), row("after"));
      assertThat(run("status").out()).doesNotContain("failed over");

      assertThat(done(run("region failover %s", third))).contains("lease of 2s runs out");
      assertThat(users.put(third + "/1", row("fenced")).header().home().region().name())
          .isEqualTo(heir);
    }
  }

  private IsochroneClient connect() throws RefusedException {
    eventually(() -> assertThat(cluster.directory(failed).tables()).hasSize(3));
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(failed)).withTimeout(Duration.ofSeconds(60)));
  }

  private static Optional<Document> nextRow(Feed feed) {
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .until(() -> feed.next(1).changes(), changes -> !changes.isEmpty())
        .get(0)
        .after();
  }

  private String key(int id) {
    return failed + "/" + id;
  }

  private static Document row(String value) {
    return Document.of(Map.of("value", new Value.Text(value)));
  }

  @FormatMethod
  private Command run(String line, Object... arguments) {
    return Command.at(
        cluster.endpoint(heir), String.format(Locale.ROOT, line, arguments).split(" ", -1));
  }

  private static void assertRefused(Command command, ExitCode code, String why) {
    assertThat(command.err()).as("%s", command).contains(why);
    assertThat(command.code()).as("%s", command).isEqualTo(code.number());
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(assertion);
  }
}
