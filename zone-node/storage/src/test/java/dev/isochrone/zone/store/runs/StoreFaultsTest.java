package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.zone.store.kv.RunStatus;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lets each file operation of conversion, flush, merge, scrub and checkpoint meet a fault. */
class StoreFaultsTest {
  @TempDir Path directory;

  @Tag("full")
  @ParameterizedTest
  @EnumSource
  void fault_atEveryStep_losesNothing(FaultyDisk.Fault fault) throws IOException {
    int step = 0;
    while (strikes(fault, step)) {
      step++;
    }
    assertThat(step).isGreaterThan(80);
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void fault_atSomeSteps_losesNothing(FaultyDisk.Fault fault) throws IOException {
    for (int step = 1; step < 80; step += 37) {
      assertThat(strikes(fault, step)).isTrue();
    }
  }

  private boolean strikes(FaultyDisk.Fault fault, int step) throws IOException {
    try (DiskReplica replica = new DiskReplica(directory.resolve(fault + "-" + step))) {
      replica.mayConvert = false;
      replica.policy = new MergePolicy(2 << 10);
      replica.start();
      replica.write(IntStream.range(0, 6));
      replica.checkpoint();
      FaultyDisk disk = replica.disk;
      disk.arm(fault, step);

      work(replica);
      replica.store().abandon();

      // The log is purged up to the checkpoint. A mere kill must lose no flush either.
      LogPosition promised =
          fault == FaultyDisk.Fault.KILL
              ? replica.store().durable()
              : replica.checkpoints().checkpointed();
      if (fault == FaultyDisk.Fault.POWER_LOSS) {
        disk.losePower();
        replica.boot = "second";
      }
      assertRecovers(replica, promised.index());
      return disk.hasStruck();
    }
  }

  private static void work(DiskReplica replica) {
    try {
      replica.mayConvert = true;
      assertThat(replica.maintainOnce() || replica.disk.hasStruck()).isTrue();
      replica.write(IntStream.of(0, 5));
      replica.maintain();
      replica.checkpoint();
      replica.write(IntStream.of(1));
      replica.scrub();
    } catch (FaultyDisk.Killed
        | IOException
        | UncheckedIOException
        | StoreException
        | CompletionException e) {
      assertThat(replica.disk.hasStruck()).as("%s", e).isTrue();
    }
  }

  private static void assertRecovers(DiskReplica replica, long promised) throws IOException {
    replica.disk = new FaultyDisk();
    replica.start();
    long index = replica.verifiedIndex();
    assertThat(index).as("%s", replica.root).isGreaterThanOrEqualTo(promised);
    assertThat(replica.root.resolve("checkpoint.aside")).doesNotExist();
    assertThat(replica.checkpoints().checkpointed().index()).isNotNegative();

    replica.write(IntStream.of(2));
    replica.maintain();
    RunStatus status = replica.engine().runStatus();
    assertThat(status.isConverted()).isTrue();
    assertThat(replica.verifiedIndex()).isEqualTo(index + 1);
    assertThat(replica.failures).isEmpty();
    List<String> listed = new ArrayList<>();
    replica
        .engine()
        .withFrozenFiles((closed, growing) -> closed.forEach(file -> listed.add(file.toString())));
    assertThat(replica.runs("store"))
        .as("no file is left over")
        .map(Path::toString)
        .isSubsetOf(listed);
  }
}
