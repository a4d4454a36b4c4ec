package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.zone.sql.SpilledWrites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real files of large transactions. */
class SpilledWritesTest {
  @TempDir private Path dir;

  @Test
  @Tag("full")
  void transaction_largeWrites_areInAnEncryptedFileUntilTheCommit() throws Exception {
    String intact = "SELECT count(*) FROM t WHERE s = repeat('secret', 2000) || id";
    try (Cluster cluster = new Cluster(dir, Set.of(Cluster.EU));
        Sql sql = cluster.connectSql(Cluster.EU)) {
      sql.run(
          "CREATE TABLE t (id int PRIMARY KEY, s text)",
          "BEGIN",
          "INSERT INTO t SELECT g, repeat('secret', 2000) || g FROM generate_series(1, 300) g",
          "SAVEPOINT s",
          "UPDATE t SET s = s || '!'",
          "ROLLBACK TO s");

      assertThat(sql.rows(intact)).containsExactly("300");
      assertThat(spillFiles()).hasSize(1);
      String content = Files.readString(spillFiles().get(0), StandardCharsets.ISO_8859_1);
      assertThat(content.length()).isGreaterThan(3_600_000);
      assertThat(content.indexOf("secret")).isNegative();

      sql.run("COMMIT");
      assertThat(sql.rows(intact)).containsExactly("300");
      Cluster.patiently().until(() -> spillFiles().isEmpty());
    }
  }

  @Test
  void flush_diskIsFull_keepsEarlierBytesAndWorksAgainLater() throws RefusedException {
    AtomicLong freeBytes = new AtomicLong(1_000);
    SpillSpace space = new SpillSpace(dir, freeBytes::get);
    SpilledWrites file = new SpilledWrites(space, new Random(1)::nextLong);
    Bytes bytes = Bytes.copyOf(new byte[] {1, 2, 3});
    file.append(bytes);
    file.flush();

    freeBytes.set(0);
    file.append(Bytes.copyOf(new byte[100]));
    assertThatExceptionOfType(RefusedException.class)
        .isThrownBy(file::flush)
        .matches(e -> e.refusal().code() == RefusalCode.DISK_FULL);
    assertThat(file.read(0, 3)).isEqualTo(bytes);

    freeBytes.set(1_000);
    file.append(bytes);
    file.flush();
    assertThat(file.read(3, 3)).isEqualTo(bytes);
    file.close();
    assertThat(space.usedBytes()).isZero();
  }

  private List<Path> spillFiles() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.filter(this::isSpillFile).toList();
    }
  }

  private boolean isSpillFile(Path descriptor) {
    try {
      Path file = Files.readSymbolicLink(descriptor);
      return file.startsWith(dir) && file.toString().contains("/spill-");
    } catch (IOException e) {
      return false; // It was closed meanwhile.
    }
  }
}
