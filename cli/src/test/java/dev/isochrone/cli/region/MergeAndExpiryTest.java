package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.OpenSessionAnswer;
import dev.isochrone.api.v1.OpenSessionRequest;
import dev.isochrone.api.v1.PatchRequest;
import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.Patch;
import dev.isochrone.wire.DocumentWire;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rows that merge and expire, in three regions. Each test has its own tables. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class MergeAndExpiryTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final String AP = "ap-south";
  private static final List<String> ALL = List.of(EU, US, AP);
  private static final String PAST = "2001-01-01T00:00:00Z";
  private static final String FUTURE = "2101-01-01T00:00:00Z";

  private SmallRegions cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    String[] all = ALL.toArray(String[]::new);
    cluster = new SmallRegions(dir, all);
    cluster.startAll(all);

    eventually(() -> done(run(EU, "table create plain --key id --policy lww")));
  }

  @AfterAll
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void patches_ofCutOffRegions_mergeAndTheLosingValueIsInEachConflictLog() {
    done(
        run(
            EU,
            "table create pages --key id --policy merge --columns views:counter,tags:set,seen:max:timestamp,title"));
    done(
        run(
            EU,
            "patch pages tea --add tags=old --add tags=kept --add views=1 --write-concern all"));
    cutOff(EU, "pause");
    done(
        run(
            EU,
            "patch pages tea --add views=2 --remove tags=old --remove tags=kept --set title=Green --add seen="
                + FUTURE));
    done(
        run(
            US,
            "patch pages tea --add views=4 --add tags=kept --add tags=new --set title=Black --add seen="
                + PAST));
    cutOff(EU, "resume");

    for (String region : ALL) {
      eventually(() ->
          assertThat(done(run(region, "get pages tea")))
              .contains("\"tags\":[\"kept\",\"new\"],\"title\":\"Black\",\"views\":7", "2101"));
      assertThat(done(run(region, "scan pages"))).contains("\"views\":7");
      eventually(() ->
          assertThat(done(run(region, "conflicts list pages -o json")))
              .contains("Green")
              .doesNotContain("views"));
    }
    done(run(AP, "patch pages tea --add views=1"));
    done(run(AP, "conflicts replay pages --all"));
    eventually(() ->
        assertThat(done(run(US, "get pages tea"))).contains("\"title\":\"Green\",\"views\":8"));

    done(Command.at(cluster.endpoint(US), "put", "pages", "tea", "{\"title\": \"White\"}"));
    assertThat(done(run(US, "get pages tea"))).contains("{\"title\":\"White\",\"views\":8}");
    done(run(US, "delete pages tea"));
    done(run(US, "patch pages tea --add views=1"));
    assertThat(done(run(US, "get pages tea"))).contains("{\"views\":1}");
    assertThat(done(run(EU, "table describe pages -o yaml")))
        .contains("policy: \"merge\"", "merge: \"counter\"");
  }

  @Test
  void losingValue_thatAThirdRegionOverwritesFirst_isInTheConflictLog() {
    done(run(EU, "table create notes --key id --policy merge --columns n:counter,text"));
    setLinks(EU, US, "pause");
    done(run(EU, "patch notes a --add n=1 --set text=loser"));
    done(run(US, "patch notes a --add n=2 --set text=winner"));
    eventually(
        () -> assertThat(done(run(AP, "get notes a"))).contains("{\"n\":3,\"text\":\"winner\"}"));
    done(run(AP, "patch notes a --set text=last"));
    eventually(() -> assertThat(done(run(EU, "get notes a"))).contains("last"));
    setLinks(EU, US, "resume");

    eventually(() ->
        assertThat(done(run(US, "conflicts list notes -o json")))
            .contains("loser")
            .doesNotContain("\"text\":\"winner\""));
  }

  @Test
  void requests_thatCantMerge_areRefusedWithoutEffect() {
    done(run(EU, "table create votes --key id --policy merge --columns n:counter"));

    assertThat(run(EU, "put votes a {\"n\":10}").err()).contains("a counter can't be assigned");
    assertThat(run(EU, "patch votes a --add n=one").err()).contains("--add n: ");
    assertThat(run(EU, "patch votes a --add n").err()).contains("FIELD=VALUE");
    assertThat(run(EU, "patch plain a --add n=1").err())
        .contains("needs a table with the policy merge");
    assertThat(run(EU, "table create bad --key id --policy lww --columns n:counter").err())
        .contains("needs the policy merge");
    assertThat(run(EU, "table create bad --key id --policy merge --columns n:max:uuid").err())
        .contains("can't have the type uuid");
    assertThat(run(EU, "table alter votes --ttl n").err()).contains("no column of type timestamp");
    assertThat(run(EU, "table alter votes --ttl 0s").err()).contains("write none");
    assertThat(done(run(EU, "scan votes"))).contains("0 rows");
  }

  @Test
  void patch_repeatedInItsSessionOverGrpc_countsOnce() {
    done(run(EU, "table create likes --key id --policy merge --columns n:counter"));
    ManagedChannel channel =
        Grpc.newChannelBuilder(cluster.endpoint(EU), InsecureChannelCredentials.create()).build();
    try {
      DataGrpc.DataBlockingStub data = DataGrpc.newBlockingStub(channel);
      OpenSessionAnswer session = data.openSession(OpenSessionRequest.getDefaultInstance());
      PatchRequest.Builder patch =
          PatchRequest.newBuilder()
              .setTable("likes")
              .setAdd(DocumentWire.toFields(Document.of(Map.of("n", 5))));
      patch.getKeyBuilder().setText("a");
      patch
          .getHeaderBuilder()
          .setSession(session.getSession())
          .setSessionTime(session.getSessionTime())
          .setSequence(1)
          .setLowestUnanswered(1);
      done(run(EU, "patch likes a --add n=1")); // Waits until the partition knows the table.

      assertThat(data.patch(patch.build()).getHeader().getVersion())
          .isEqualTo(data.patch(patch.build()).getHeader().getVersion());
    } finally {
      channel.shutdownNow();
    }
    assertThat(done(run(EU, "get likes a"))).contains("{\"n\":6}");
  }

  @Test
  void rowsWithHomes_expireEverywhere_unlessTheyWereRenewed() {
    done(run(EU, "table create leases --key region,id --columns until:timestamp --transactional"));
    done(run(EU, "table create events --key region,at:timestamp --ttl at+1d"));
    done(run(EU, "table create visits --key region,id --ttl 1s"));
    for (String row : List.of("eu-west/old", "us-east/old", "us-east/renewed")) {
      done(run(EU, "put leases " + row + " " + until(PAST)));
    }
    done(run(EU, "put leases us-east/renewed " + until(FUTURE)));
    done(run(EU, "put leases eu-west/endless {}"));
    done(run(EU, "put events us-east/" + PAST + " {}"));
    done(
        run(
            EU,
            "put events us-east/"
                + Instant.now().truncatedTo(ChronoUnit.SECONDS).minusSeconds(3_600)
                + " {}"));
    done(run(EU, "put visits ap-south/1 {} --write-concern all"));

    done(run(EU, "table alter leases --ttl until"));

    for (String region : ALL) {
      eventually(() ->
          assertThat(done(run(region, "scan leases"))).contains("2 rows", "renewed", "endless"));
      eventually(() ->
          assertThat(done(run(region, "scan events"))).contains("1 row").doesNotContain("2001"));
      eventually(() -> assertThat(done(run(region, "scan visits"))).contains("0 rows"));
    }
    assertThat(done(run(EU, "table describe events -o yaml"))).contains("ttl: \"at+1d\"");
    assertThat(cluster.node(US).metrics().metrics().text())
        .containsPattern("isochrone_expired_rows_total [1-9]");
  }

  @Test
  void multiMasterRow_renewedInACutOffRegion_survivesItsFirstDeadline() {
    List<String> policies = List.of("lww", "vector", "merge");
    policies.forEach(policy ->
        done(
            run(
                EU,
                "table create t_"
                    + policy
                    + " --key id --columns until:timestamp --ttl until --policy "
                    + policy)));
    done(
        run(
            EU,
            "table create z_clock --key id --columns until:timestamp --pinned eu-west --ttl until"));
    for (String policy : policies) {
      done(run(EU, "put t_" + policy + " renewed " + until(FUTURE) + " --write-concern all"));
    }
    cutOff(US, "pause");
    String soon = until(Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.MILLIS).toString());
    for (String policy : policies) {
      done(run(EU, "put t_" + policy + " renewed " + soon));
      done(run(EU, "put t_" + policy + " ended " + soon));
      done(run(US, "put t_" + policy + " renewed " + until(FUTURE)));
    }
    // A pass goes through the tables in the order of their names, so two passes have seen these
    // rows.
    for (int pass = 0; pass < 2; pass++) {
      done(run(EU, "put z_clock tick " + soon));
      eventually(() -> assertThat(run(EU, "get z_clock tick").code()).isOne());
    }
    policies.forEach(policy -> assertThat(done(run(EU, "scan t_" + policy))).contains("2 rows"));

    cutOff(US, "resume");

    for (String region : ALL) {
      policies.forEach(policy ->
          eventually(() ->
              assertThat(done(run(region, "scan t_" + policy)))
                  .contains("renewed")
                  .doesNotContain("ended")));
    }
  }

  @Test
  @Tag("full")
  @Timeout(900)
  void increments_ofRegionsThatAreCutOffAndKilledInTurn_countOnceEverywhere() throws Exception {
    done(run(EU, "table create hits --key id --policy merge --columns n:counter"));
    List<IsochroneClient> clients = new ArrayList<>();
    AtomicLong acknowledged = new AtomicLong();
    AtomicLong unknown = new AtomicLong();
    Semaphore window = new Semaphore(600);
    try {
      for (String region : ALL) {
        clients.add(
            IsochroneClient.connect(
                ClientConfig.forEndpoints(cluster.endpoint(region))
                    .withTimeout(Duration.ofSeconds(30))));
      }
      for (int turn = 0; acknowledged.get() < 100_000; turn++) {
        String away = ALL.get(turn % ALL.size());
        cutOff(away, "pause");
        for (int i = 0; i < 17_000; i++) {
          window.acquire();
          var _ =
              clients
                  .get(i % ALL.size())
                  .table("hits")
                  .patchAsync(new KeyForm.Text("k" + i % 10), Patch.EMPTY.add("n", 1))
                  .whenComplete((answer, failure) -> {
                    boolean isUnknown =
                        failure instanceof RefusedException e
                            && e.refusal().kind() == RefusalKind.UNKNOWN;
                    (failure == null ? acknowledged : unknown)
                        .addAndGet(failure == null || isUnknown ? 1 : 0);
                    window.release();
                  });
          if (i == 8_000) {
            String killed = ALL.get(turn / 2 % ALL.size());
            cluster.stopNode(killed);
            cluster.startNodes(killed);
          }
        }
        cutOff(away, "resume");
      }
      window.acquire(600);
      eventually(() -> {
        Set<Long> sums = new HashSet<>();
        for (IsochroneClient client : clients) {
          sums.add(sum(client.table("hits")));
        }
        assertThat(sums)
            .singleElement()
            .satisfies(sum ->
                assertThat(sum).isBetween(acknowledged.get(), acknowledged.get() + unknown.get()));
      });
    } finally {
      clients.forEach(IsochroneClient::close);
    }
  }

  private static long sum(Table table) throws RefusedException {
    long sum = 0;
    for (int i = 0; i < 10; i++) {
      sum += table.get("k" + i).document().orElseThrow().getLong("n");
    }
    return sum;
  }

  private static String until(String time) {
    return "{\"until\":\"" + time + "\"}";
  }

  /** Pauses or resumes all links of a region. */
  private void cutOff(String region, String verb) {
    ALL.stream()
        .filter(other -> !other.equals(region))
        .forEach(other -> setLinks(region, other, verb));
  }

  private void setLinks(String one, String other, String verb) {
    eventually(() -> done(run(one, "replication " + verb + " --from " + one + " --to " + other)));
    eventually(() -> done(run(other, "replication " + verb + " --from " + other + " --to " + one)));
  }

  private Command run(String region, String line) {
    return Command.at(cluster.endpoint(region), line.split(" ", -1));
  }
}
