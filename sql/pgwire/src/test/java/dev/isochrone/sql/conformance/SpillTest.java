package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements whose rows exceed their memory. */
class SpillTest {
  private static final String ROWS =
      "(SELECT g, g % 1000 AS k, 'secret' || g % 4000 AS s FROM generate_series(1, 6000) g OFFSET 0)";

  @TempDir private Path directory;
  private long freeBytes = Long.MAX_VALUE / 2;
  private SpillSpace space;
  private TestSession session;

  @BeforeEach
  void connect() {
    space = new SpillSpace(directory, () -> freeBytes);
    session =
        new TestSession(
            new MemoryStore(),
            new Engine(() -> 0, Ticker.system(), new Random(1)::nextLong, space));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT g FROM %s a ORDER BY k DESC",
        "SELECT g FROM %s a ORDER BY s, g LIMIT 3000 OFFSET 5",
        "SELECT DISTINCT s FROM %s a",
        "SELECT DISTINCT ON (s) g FROM %s a ORDER BY s DESC, g DESC",
        "SELECT s, count(*), avg(g), min(k) FROM %s a GROUP BY s ORDER BY s",
        "SELECT k, count(DISTINCT s), string_agg(s, ',' ORDER BY g DESC), array_agg(g) FROM %s a GROUP BY k ORDER BY k",
        "SELECT count(DISTINCT s), sum(DISTINCT k) FROM %s a",
        "SELECT a.g, b.g FROM %s a LEFT JOIN %1$s b ON b.s = a.s AND b.g > 3000",
        "SELECT a.g, b.s FROM %s a FULL JOIN %1$s b ON b.g = a.g + 3000 ORDER BY 1, 2",
        "SELECT count(b.s) FROM (VALUES (1), (2)) a (g) LEFT JOIN %s b ON b.k < a.g",
        "SELECT g FROM %s a WHERE NOT EXISTS (SELECT FROM %1$s b WHERE b.s = a.s AND b.g <> a.g)"
      })
  @Tag("ci")
  void query_withLittleMemory_spills_andGivesTheSameRowsInTheSameOrder(String form) {
    String query = form.formatted(ROWS);
    List<String> inMemory = session.run(query);
    assertThat(memoryOf(query)).endsWith("and 0 B on disk");
    session.run("SET work_mem = '64kB'");
    assertThat(session.run(query)).isEqualTo(inMemory);
    assertThat(memoryOf(query)).matches("Memory: \\d\\d kB at most, and \\d+ kB on disk");
    assertThat(space.usedBytes()).isZero();
  }

  @Test
  void sort_ofRowsBeyondTheLimitOfAStatement_mergesInSeveralPasses() {
    session.run("SET work_mem = '2MB'");
    assertThat(
            session.run(
                "SELECT g FROM (SELECT g, g % 7 || repeat('x', 900000) AS s FROM generate_series(1, 40) g ORDER BY g % 7 OFFSET 37) q WHERE s LIKE '6%'"))
        .containsExactly("20", "27", "34");
  }

  @Test
  void file_hasNoName_andNoValueInClear_untilItsCursorEnds() throws IOException {
    session.run(
        "SET work_mem = '64kB'; BEGIN; DECLARE c CURSOR FOR SELECT s FROM "
            + ROWS
            + " a ORDER BY s");
    assertThat(directory).isEmptyDirectory();
    assertThat(openFiles())
        .singleElement()
        .satisfies(
            file ->
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .hasSizeGreaterThan(50_000)
                    .doesNotContain("secret"));
    session.run("ROLLBACK");
    assertThat(openFiles()).isEmpty();
  }

  @Test
  void statement_beyondTheQuota_fails_andFreesItsFile() throws IOException {
    freeBytes = 300_000;
    assertThat(
            session.stateOf(
                "SET work_mem = '64kB'; SELECT s, s, s || 'x' FROM " + ROWS + " a ORDER BY 3"))
        .isEqualTo("53400");
    assertThat(space.usedBytes()).isZero();
    assertThat(openFiles()).isEmpty();
  }

  private String memoryOf(String query) {
    return session.run("EXPLAIN ANALYZE " + query).stream()
        .filter(line -> line.startsWith("Memory"))
        .findAny()
        .orElseThrow();
  }

  private List<Path> openFiles() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.filter(this::isInDirectory).toList();
    }
  }

  private boolean isInDirectory(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).startsWith(directory);
    } catch (IOException e) {
      return false; // It was closed meanwhile.
    }
  }
}
