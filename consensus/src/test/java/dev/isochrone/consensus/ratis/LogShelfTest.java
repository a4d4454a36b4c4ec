package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogShelfTest {
  private static final int SEGMENT_BYTES = 10;

  @TempDir private Path log;

  @Test
  void shelveBefore_keepsTheIndexAndSomeBytesBeforeIt() throws IOException {
    create("log_0-1", "log_2-3", "log_4-5", "log_6-7", "log_inprogress_8");

    new LogShelf(log).shelveBefore(7, SEGMENT_BYTES);

    assertFiles("shelved_log_0-1", "shelved_log_2-3", "log_4-5", "log_6-7", "log_inprogress_8");
  }

  @Test
  void restore_powerLossKeptAnyOfTheRenames_restoresAll() throws IOException {
    create("shelved_log_0-1", "log_2-3", "shelved_log_4-5", "log_inprogress_6");

    new LogShelf(log).restore();

    assertFiles("log_0-1", "log_2-3", "log_4-5", "log_inprogress_6");
  }

  @Test
  void restore_laterSegmentsWerePurged_makesNoGap() throws IOException {
    create("shelved_log_0-1", "log_4-5", "log_inprogress_6");

    new LogShelf(log).restore();

    assertFiles("shelved_log_0-1", "log_4-5", "log_inprogress_6");
  }

  @Test
  void deleteBefore_keepsTheSegmentOfTheIndex() throws IOException {
    create("shelved_log_0-1", "shelved_log_2-3", "log_inprogress_4");

    new LogShelf(log).deleteBefore(3);

    assertFiles("shelved_log_2-3", "log_inprogress_4");
  }

  private void create(String... names) throws IOException {
    for (String name : names) {
      Files.write(log.resolve(name), new byte[SEGMENT_BYTES]);
    }
  }

  private void assertFiles(String... names) {
    assertThat(log.toFile().list()).containsExactlyInAnyOrder(names);
  }
}
