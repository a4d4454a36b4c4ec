package dev.isochrone.zone.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.runs.TestEngines;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StoreRewriteTest extends CheckpointedReplica {
  private static final int ROWS = 20;

  /** The log before the checkpoint may be purged, so some copy must survive every step. */
  @Tag("ci")
  @Test
  void run_powerLossAtAnyStep_keepsTheContent() throws IOException {
    boolean hasStopped = true;
    for (int step = 0; hasStopped; step++) {
      root = directory.resolve("step-" + step);
      metadata = PartitionMetadata.EMPTY;
      boot = "before";
      CheckpointManager checkpoints = open();
      checkpoint(checkpoints, ROWS);
      stop(checkpoints);
      StoppingDisk disk = new StoppingDisk(step);
      try {
        StoreRewrite.run(
            new ReplicaFiles(root, disk, TestEngines.on(FileOperations.ofThisMachine())),
            () -> boot);
      } catch (StoppingDisk.Stopped e) {
        // The power is gone.
      }
      hasStopped = disk.hasStopped();
      boot = "after";

      assertThat(reopenedAt()).as("step %d", step).isEqualTo(ROWS);
    }
  }

  @Test
  void run_noCheckpointAfterAPowerLoss_keepsTheFormerStore() throws IOException {
    CheckpointManager checkpoints = open();
    fill(checkpoints, ROWS);
    crash(checkpoints);
    ReplicaFiles files =
        new ReplicaFiles(
            root, FileOperations.ofThisMachine(), TestEngines.on(FileOperations.ofThisMachine()));

    assertThatThrownBy(() -> StoreRewrite.run(files, () -> "after"))
        .hasMessageContaining("only copy");
    assertThat(files.untrustedStore()).isNotEmptyDirectory();
  }
}
