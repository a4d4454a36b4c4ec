package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.format.DirectoryTypes;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.store.DirectoryCheckpoint;
import dev.isochrone.region.store.DirectoryCheckpointFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A cluster works with a directory at its limits. So many commands would take hours, so the test
 * writes the controller's checkpoint. It runs alone, because its five servers use both processors.
 */
@Isolated
@Timeout(900)
class LargeDirectoryTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final String[] ALL = {EU, US, SmallRegions.WITNESS};
  private static final TableName USERS = TableName.parse("users");
  private static final DirectoryLimits LIMITS = DirectoryLimits.LARGE;
  private static final List<String> LAST_CHANGES =
      List.of(
          "table create last --key id:int64 --pinned eu-west",
          "home move users --key 1000000 --to us-east",
          "partition split eu-west 0");

  private Path dir;
  private SmallRegions cluster;

  @BeforeEach
  void start(@TempDir Path scratch) throws Exception {
    dir = scratch;
    cluster = new SmallRegions(dir, ALL);
    cluster.startAll(ALL);
    eventually(() -> done(run("table create users --key id:int64 --pinned eu-west")));
    done(run("home move users --key 0 --to us-east"));
  }

  @AfterEach
  void stop() throws IOException {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  /** Writes the figures to {@code target/large-directory.txt}. */
  @Test
  @Tag("measure")
  void lastChanges_areTimed() throws Exception {
    restartWithLargeDirectory();
    GlobalDirectoryState large = cluster.controller(EU).view().orThrow().global();
    List<String> figures = new ArrayList<>();
    figures.add("the state has " + new GlobalStateCodec().encode(large).length() + " bytes");
    for (String line : LAST_CHANGES) {
      long start = System.nanoTime();
      done(run(line));
      figures.add(line + ": " + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms");
    }
    Files.write(Path.of("target/large-directory.txt"), figures);
  }

  @Test
  @Tag("full")
  void directoryAtItsLimits_servesRows_takesTheLastChanges_andRefusesMore() throws Exception {
    restartWithLargeDirectory();

    LAST_CHANGES.forEach(line -> done(run(line)));

    assertThat(run("table create more --key id:int64 --pinned eu-west").err())
        .contains("10000 tables");
    assertThat(run("home move users --key 1000001 --to us-east").err()).contains("100000 moved");
    try (IsochroneClient client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster.endpoint(EU)).withTimeout(Duration.ofMinutes(1)))) {
      for (String name : List.of("users", "t5000", "last")) {
        Table table = client.table(name);
        for (long id = 99_950; id < 100_050; id++) {
          table.put(KeyForm.of(id), Document.EMPTY);
          assertThat(table.get(KeyForm.of(id), Consistency.STRONG).document()).isPresent();
        }
      }
    }
  }

  private void restartWithLargeDirectory() throws Exception {
    GlobalDirectoryState large = enlarge(cluster.controller(EU).view().orThrow().global());
    cluster.stop(ALL);
    for (String region : ALL) {
      plant(region, large);
    }
    cluster.startControllers(ALL);
    cluster.startNodes(EU, US);
    eventually(() -> assertThat(cluster.directory(US).tables()).hasSize(LIMITS.tables() - 1));
  }

  /** One table and one moved key are left. */
  private static GlobalDirectoryState enlarge(GlobalDirectoryState small) {
    TableSpec users = Objects.requireNonNull(small.tables().get(USERS));
    MovedScope moved = small.homes().all().get(0);
    HomeOverrides tokens = small.directory().overrides();
    List<MovedScope> scopes =
        LongStream.range(1, LIMITS.scopes() - 1)
            .mapToObj(id -> tokens.tokenOfPartitionKey(users, Key.of(new KeyPart.Int64(id))))
            .map(token -> moved.as(new ScopeId(ScopeId.Kind.KEY, token, Optional.empty())))
            .toList();
    return small.change(next -> {
      next.homes = small.homes().with(scopes);
      while (next.tables.size() < LIMITS.tables() - 1) {
        TableName name = TableName.parse("t" + next.numbers.table());
        next.tables.put(
            name,
            new TableSpec(
                next.numbers.table(),
                name,
                users.key(),
                1,
                List.of(),
                users.placement(),
                TableSpec.Versions.FIRST));
        next.numbers =
            next.numbers.remembering(name.toString(), next.numbers.table()).skippingTables(1);
      }
    });
  }

  /** The checkpoint has a position after the whole log. */
  private void plant(String region, GlobalDirectoryState state) throws IOException {
    Path disk = dir.resolve(region + "-ctl");
    UUID group = UUID.nameUUIDFromBytes("controllers/test/global".getBytes(StandardCharsets.UTF_8));
    LogPosition end =
        OfflineLog.list(disk.resolve("raft")).stream()
            .filter(log -> log.group().value().equals(group))
            .findAny()
            .orElseThrow()
            .reached();
    new DirectoryCheckpointFile<>(disk, "global", DirectoryTypes.global())
        .save(new DirectoryCheckpoint<>(end, state));
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), (line + " --timeout 60").split(" ", -1));
  }
}
