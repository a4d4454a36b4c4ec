package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.common.io.Files;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.audit.AuditConfig;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.testing.Canary;
import dev.isochrone.zone.config.SecurityConfig;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.store.StoreConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Searches all files of two regions for planted keys and indexed values. Only one region encrypts
 * at first, so the other one shows that the search finds them.
 */
@Tag("full")
class FilesAtRestTest {
  /** Flushes and makes checkpoints all the time. */
  private static final StoreConfig STORE =
      new StoreConfig(1 << 20, 64 << 20, Duration.ofMillis(500), 1 << 20, 1 << 10);

  @TempDir Path servers;
  @TempDir Path secrets;

  private final Random random = new Random(1);
  private final Canary key = new Canary(noise(32));
  private final Canary indexed = new Canary(noise(32));
  private final Canary conflicting = new Canary(noise(32));
  private Cluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new Cluster(servers, Set.of(EU, US), 2, FilesAtRestTest::settings);
  }

  private static ZoneNodeConfig settings(ZoneNodeConfig node) {
    var encryption =
        new EncryptionConfig(
            KeyServiceConfig.DEFAULT, Optional.empty(), /* rewritesAtStart= */ true);
    return node.with(draft -> {
      draft.store = STORE;
      draft.security =
          new SecurityConfig(
              node.security().oidc(),
              new AuditConfig(AuditLevel.ALL, 1 << 20, Optional.empty()),
              encryption);
    });
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void files_ofEncryptedRegions_haveNoKeyAndNoIndexedValue() throws Exception {
    WrappingKeyUri wrapping = WrappingKeys.createFile(secrets.resolve("wrapping"));
    run("encryption enable eu-west --key " + wrapping);
    plant();

    for (Canary canary : List.of(key, indexed, conflicting)) {
      patiently()
          .untilAsserted(() ->
              assertThat(canary.findIn(servers).toString())
                  .contains("/raft/", ".run", "/checkpoints/"));
    }
    assertThat(key.findIn(servers).toString()).contains("/history/");
    assertThat(conflicting.findIn(servers).toString()).as("the outbox").contains(".xd");
    assertThat(run("encryption status eu-west"))
        .contains("encrypted")
        .doesNotContain("readable", "plaintext");
    cluster.stop(EU);
    assertThat(found()).allMatch(file -> file.startsWith(servers.resolve("us-east-a")));
    cluster.restart(EU);

    assertThat(run("encryption enable us-east --key " + wrapping)).contains("readable");
    run("encryption rotate us-east");
    assertThat(run("encryption retire us-east")).contains("1-2");
    cluster.stop(US);
    cluster.restart(US);
    assertThat(run("encryption retire us-east")).doesNotContain("1-2", "readable", "plaintext");
    cluster.stop(US);
    assertThat(found()).isEmpty();
    cluster.restart(US);
    assertThat(run("get profiles " + conflicting.text() + " --region us-east")).contains("unsent");
  }

  @Test
  void runs_ofAPurgedTable_leaveAllRegions() throws Exception {
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "CREATE TABLE events (id bigserial PRIMARY KEY, name text)",
          "INSERT INTO events (name) SELECT md5(n::text) FROM generate_series(1, 20000) n");
    }
    patiently().until(this::bytesOfRuns, bytes -> bytes > 1_500_000);

    try (IsochroneClient client = cluster.connect(EU);
        Sql sql = cluster.connectSql(EU)) {
      int id = client.directory().table(TableName.parse("events")).orElseThrow().id();
      sql.run("DROP TABLE events");
      run("table drop events --purge --yes --id " + id);
    }

    patiently().until(this::bytesOfRuns, bytes -> bytes < 20_000);
  }

  /** Leaves the canaries in rows, an index, history, a conflict record, outboxes and a split. */
  private void plant() throws Exception {
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "CREATE TABLE people (id text PRIMARY KEY, email text UNIQUE, notes text)",
          "INSERT INTO people VALUES ('%s', '%s')".formatted(key.text(), indexed.text()),
          "UPDATE people SET notes = '%s'".formatted(noise(20)));
    }
    run("table create profiles --key user --policy lww");
    writeApart("concurrent");
    setLinks("resume");
    patiently().until(() -> run("conflicts list profiles").contains(conflicting.text()));
    writeApart("unsent");
    cluster.split(EU);
  }

  private void writeApart(String value) {
    setLinks("pause");
    for (Region region : List.of(EU, US)) {
      run(
          "put profiles %s {\"%s\":\"%s\"} --region %s"
              .formatted(conflicting.text(), value, noise(20), region));
    }
  }

  private void setLinks(String verb) {
    run("replication " + verb + " --from eu-west --to us-east");
    run("replication " + verb + " --from us-east --to eu-west");
  }

  private List<Path> found() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Canary canary : List.of(key, indexed, conflicting)) {
      found.addAll(canary.findIn(servers));
    }
    return found;
  }

  private long bytesOfRuns() {
    return Streams.stream(Files.fileTraverser().breadthFirst(servers.toFile()))
        .filter(file -> file.getPath().matches(".*/store/\\d+\\.run"))
        .mapToLong(File::length)
        .sum();
  }

  private String noise(int length) {
    return random
        .ints('0', 'z' + 1)
        .filter(Character::isLetterOrDigit)
        .limit(length)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private String run(String command) {
    Cluster.Result result = cluster.run(EU, command, attempt -> {});
    result.requireDone();
    return result.output();
  }
}
