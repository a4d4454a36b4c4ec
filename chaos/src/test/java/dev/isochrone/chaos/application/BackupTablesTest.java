package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.backup.BackupTables;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class BackupTablesTest {
  @Test
  void open_inTwoRegionsAtOnce_givesBothOneTable(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU, US), 1);
        IsochroneClient eu = cluster.connect(EU);
        IsochroneClient us = cluster.connect(US)) {
      var inUs = new FutureTask<>(() -> us.backups().open(BackupTables.defineErasures(US)));
      new Thread(inUs).start();
      Table unusedInEu = eu.backups().open(BackupTables.defineErasures(EU));
      Table unusedInUs = inUs.get();

      assertThat(us.directory().table(BackupTables.ERASURES))
          .isPresent()
          .isEqualTo(eu.directory().table(BackupTables.ERASURES));
    }
  }
}
