package dev.isochrone.chaos.application;

import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** Plays the schedules on one partition, where a commit needs no prepare. */
@Tag("full")
class OnePartitionSchedulesTest extends SchedulesTest {
  @Override
  Cluster startCluster(Path dir) throws Exception {
    return new Cluster(dir, Set.of(Cluster.EU), 1);
  }
}
