package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup process goes on while homes move, and while its directory takes no files. */
@Tag("full")
class RunningBackupTest {
  private static final String BACK_UP = "backup run --to DIR/all KEY --interval 300ms";
  private static final String RESTORE = "restore --from DIR/all KEY --table orders --as ";

  @TempDir private Path dir;

  @Test
  void backUp_whileHomesMoveUnderLoad_restoresEachMoment() throws Exception {
    try (BackedUpCluster cluster =
        new BackedUpCluster(dir, "eu-west", "us-east", SmallRegions.WITNESS)) {
      done(cluster.run("table create orders --key region,id:int64"));
      List<HlcTimestamp> moments = new CopyOnWriteArrayList<>();
      try (Killable backup = cluster.start(BACK_UP + " --base-every 1s", Map.of())) {
        cluster.awaitCovered();
        AtomicBoolean isStopped = new AtomicBoolean();
        FutureTask<Void> load = new FutureTask<>(() -> write(cluster, moments, isStopped));
        new Thread(load).start();
        try {
          for (String home : List.of("eu-west", "us-east", "eu-west")) {
            done(cluster.run("home move orders us-east --to " + home));
            int writes = moments.size();
            eventually(() -> assertThat(moments).hasSizeGreaterThan(writes + 10));
          }
        } finally {
          isStopped.set(true);
          load.get();
        }
        cluster.awaitCovered();
        assertThat(backup.output()).doesNotContain("needs a new base");
      }

      for (int i = 0; i <= 10; i++) {
        HlcTimestamp moment = moments.get(i * (moments.size() - 1) / 10);
        done(cluster.run(RESTORE + "orders" + i + " --at " + moment));
        assertThat(cluster.rows("orders" + i))
            .isNotEmpty()
            .isEqualTo(cluster.rows("orders", ReadLevel.asOf(moment)));
      }
    }
  }

  /** Overwrites a few rows, and notes the time of each write. */
  private static Void write(
      BackedUpCluster cluster, List<HlcTimestamp> moments, AtomicBoolean isStopped)
      throws RefusedException {
    Table orders = cluster.client.table("orders");
    for (long i = 0; !isStopped.get(); i++) {
      var answer = orders.put("us-east/" + i % 50, Document.of(Map.of("write", i)));
      moments.add(answer.header().version().orElseThrow().stamp().at());
    }
    return null;
  }

  @Test
  void backUp_whileItsDiskIsFull_namesTheFileAndThenCatchesUp() throws Exception {
    try (BackedUpCluster cluster = new BackedUpCluster(dir, "eu-west")) {
      done(cluster.run("table create orders --key id:int64 --pinned eu-west"));
      try (Killable backup = cluster.start(BACK_UP, Map.of())) {
        cluster.awaitCovered();
        backup.limitFiles(100_000);
        cluster.client.table("orders").put("1", Document.of(Map.of("note", noise(500_000))));

        eventually(
            () -> assertThat(backup.output()).contains("waiting: " + dir.resolve("all/rows")));
        done(cluster.run("put orders 2 {}"));
        done(cluster.runAlone("backup verify --from DIR/all KEY"));

        backup.limitFiles(-1);
        cluster.awaitCovered();
      }

      done(cluster.run(RESTORE + "back"));
      assertThat(cluster.rows("back")).hasSize(2).isEqualTo(cluster.rows("orders"));
      assertThat(dir.resolve("all/rows").toFile().list()).noneMatch(name -> name.endsWith(".part"));
    }
  }

  @Test
  void backUp_toAPlaceThatCannotBeWritten_namesIt() throws Exception {
    Path file = Files.createFile(dir.resolve("file"));
    try (BackedUpCluster cluster = new BackedUpCluster(dir, "eu-west")) {
      Command backup = cluster.run("backup run --to DIR/file/all KEY --once");

      assertThat(backup.code()).isNotZero();
      assertThat(backup.err()).contains(file.toString()).containsIgnoringCase("not a directory");
    }
  }

  /** Text that does not compress well. */
  private static String noise(int length) {
    return new Random(43)
        .ints(length, 'a', 'z')
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }
}
