package dev.isochrone.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFollowerTest {
  @Test
  void newLines_fileGrows_returnsEachCompleteLineOnce(@TempDir Path dir) throws IOException {
    Path file = dir.resolve("log");
    LogFollower log = new LogFollower(file);
    assertThat(log.newLines()).isEmpty();
    Files.writeString(file, "old\n");
    log.skipToEnd();

    Files.writeString(file, "Zürich\ntw", StandardOpenOption.APPEND);
    assertThat(log.newLines()).hasSize(1);
    assertThat(log.newLines()).isEmpty();
    Files.writeString(file, "o\nthree\n", StandardOpenOption.APPEND);
    assertThat(log.newLines()).containsExactly("two", "three");
  }
}
