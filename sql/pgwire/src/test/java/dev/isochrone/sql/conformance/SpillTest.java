package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.budget.NodeBudget;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements whose rows exceed their memory. */
@Tag("ci")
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
        "SELECT g, rank() OVER (ORDER BY k), lag(s, 900) OVER (PARTITION BY k %% 2 ORDER BY g) FROM %s a",
        "SELECT g, min(s) OVER (ORDER BY g RANGE BETWEEN 3 PRECEDING AND 9 FOLLOWING), count(*) OVER (ORDER BY s GROUPS 2 PRECEDING) FROM %s a",
        "SELECT count(b.s) FROM (VALUES (1), (2)) a (g) LEFT JOIN %s b ON b.k < a.g",
        "SELECT g FROM %s a WHERE NOT EXISTS (SELECT FROM %1$s b WHERE b.s = a.s AND b.g <> a.g)"
      })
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
  void join_whoseTableSpills_readsAtMostTwiceWhatItWrites() {
    session.run("SET work_mem = '4MB'");

    assertThat(
            session.run(
                """
                SELECT count(b.s), sum(a.g) FROM generate_series(1, 300000) a (g)
                  LEFT JOIN (SELECT g, repeat('x', 50) || g AS s FROM generate_series(1, 150000) g OFFSET 0) b ON b.g = a.g * 7 % 200000\
                """))
        .containsExactly("228572|45000150000");
    assertThat(space.writtenBytes()).isGreaterThan(4 << 20);
    assertThat(space.readBytes()).isLessThan(2 * space.writtenBytes());
  }

  @Test
  void join_whoseTableSpills_writesEachRowOnce_andOneAnswerForNeighbours() {
    session.run("SET work_mem = '2MB'");

    assertThat(
            session.run(
                """
                SELECT count(b) FROM generate_series(2, 200001) a LEFT JOIN generate_series(1, 100000) b ON b = a / 2\
                """))
        .containsExactly("200000");

    // Each key has a row of 9 bytes, two outer rows of 4, a question of 4 and an answer of 10.
    assertThat(space.writtenBytes()).isBetween(900_000L, 3_500_000L);
  }

  @Test
  void join_ofTablesThatSpill_writesEachSideOnce_andKeepsOnlyAnOrderThatWasAskedFor() {
    session.run(
        """
        CREATE TABLE t AS SELECT g, nullif(g * 7 % 40000, 14) AS k FROM generate_series(1, 30000) g;
        SET isochrone.push_down = off\
        """);
    String sums =
        "SELECT count(*), count(b.g), sum(a.g::bigint * b.k) FROM (SELECT g, k FROM t) a LEFT JOIN t b ON b.g = a.k";
    List<String> queries =
        List.of(
            sums,
            sums.replace("LEFT", "FULL"),
            sums + " LEFT JOIN t c ON c.k = b.g WHERE c.g % 3 = 0 OR c.g IS NULL",
            "SELECT a.g, b.k FROM (TABLE t ORDER BY g DESC) a LEFT JOIN t b ON b.g = a.k");
    List<List<String>> inMemory = queries.stream().map(session::run).toList();
    session.run("SET work_mem = '2MB'");
    long written = space.writtenBytes();
    long read = space.readBytes();

    session.run(sums);
    // A row of either side takes at most 12 bytes.
    assertThat(space.writtenBytes() - written).isBetween(30_000L * 12, 2 * 30_000L * 12);
    assertThat(space.readBytes() - read).isLessThan(5 * 30_000L * 12);
    assertThat(queries.stream().map(session::run).toList()).isEqualTo(inMemory);
  }

  @Test
  void join_whoseTableSpills_withFrequentKeysOrSingleSearches_findsAllRows() {
    session.run("SET work_mem = '2MB'");
    String table =
        "(SELECT CASE WHEN g % 2 = 0 THEN 0 ELSE g END AS k, repeat('x', 50) AS s FROM generate_series(1, 100000) g OFFSET 0) b";

    assertThat(
            session.run(
                "SELECT count(s) FROM generate_series(-9000, 9000) a LEFT JOIN "
                    + table
                    + " ON k = a"))
        .containsExactly("54500");
    assertThat(
            session.run(
                "SELECT count(s) FROM generate_series(-9000, 9000) a FULL JOIN "
                    + table
                    + " ON k = a"))
        .containsExactly("100000");
    assertThat(space.readBytes()).isLessThan(5 * space.writtenBytes());
    assertThat(
            session.run(
                "SELECT count(s) FROM (SELECT a, random() FROM generate_series(-9000, 9000) a) q LEFT JOIN "
                    + table
                    + " ON k = a"))
        .containsExactly("54500");
  }

  @Test
  void join_whoseTableSpills_underALimit_endsDespiteEndlessOuterRows() {
    session.run("SET work_mem = '2MB'");

    assertThat(
            session.run(
                """
                SELECT count(*), sum(n) FROM (
                  SELECT b.g AS n FROM generate_series(1, 1000000000000) a (g)
                    LEFT JOIN generate_series(1, 80000) b (g) ON b.g = a.g % 80000 + 1 LIMIT 480000) q\
                """))
        .containsExactly("480000|19200240000");
    assertThat(space.writtenBytes()).isPositive();
  }

  @Test
  void window_whoseAggregateExceedsTheLimitOfAStatement_fails() {
    assertThat(
            session.stateOf(
                "SELECT cardinality(array_agg(repeat('x', 2000) || g) OVER ()) FROM generate_series(1, 30000) g LIMIT 1"))
        .isEqualTo("53200");
  }

  @Test
  void rank_overRowsBeyondTheLimitOfAStatement_spills() {
    assertThat(
            session.run(
                "SELECT sum(r) FROM (SELECT rank() OVER (ORDER BY g / 2 DESC) AS r FROM generate_series(0, 399999) g) q"))
        .containsExactly("80000000000");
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
        .satisfies(file ->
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

  @Test
  void cursor_besideAWriteAndHeldOverItsCommit_spillsItsRowsUpToItsError() throws IOException {
    session.run("CREATE TABLE t AS SELECT * FROM " + ROWS + " a");
    session.run(
        "BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT g, (SELECT s FROM t WHERE g = 7 AND n.g > 1), 0 / (6000 - g) FROM generate_series(1, 6000) n (g)");
    session.run("UPDATE t SET s = '' WHERE g = 7; COMMIT");

    assertThat(openFiles()).hasSize(1);
    assertThat(session.run("MOVE 5998 c; FETCH c")).containsExactly("5999|secret7|0");
    assertThat(session.stateOf("FETCH c")).isEqualTo("22012");
    assertThat(openFiles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"99, 23503", "100, 00000"})
  void deferredChecks_spill_andAreCutBackToASavepoint(int parents, String state)
      throws IOException {
    session.run(
        "CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (p int REFERENCES p INITIALLY DEFERRED)");
    session.run(
        "BEGIN; INSERT INTO c SELECT generate_series(1, 100); SAVEPOINT s; INSERT INTO c SELECT generate_series(1, 3000)");
    session.run(
        "ROLLBACK TO s; INSERT INTO c SELECT 1 FROM generate_series(1, 2000); INSERT INTO p SELECT generate_series(1, "
            + parents
            + ")");

    assertThat(openFiles()).hasSize(1);
    assertThat(session.stateOf("COMMIT")).isEqualTo(state);
    assertThat(openFiles()).isEmpty();
  }

  @Test
  void deferredChecks_diskFillsUp_stillFindTheOrphan() {
    session.run(
        "SET work_mem = '64kB'; CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p VALUES (1); CREATE TABLE c (p int REFERENCES p INITIALLY DEFERRED)");
    String children = "INSERT INTO c SELECT 1 FROM generate_series(1, %s)";
    session.run("BEGIN; INSERT INTO c VALUES (2); " + children.formatted(300) + "; SAVEPOINT s");
    assertThat(space.usedBytes()).isPositive();
    freeBytes = 0;
    session.run(children.formatted(2000) + "; ROLLBACK TO s");

    assertThat(session.stateOf("COMMIT")).isEqualTo("23503");
  }

  @Test
  void writes_diskIsFull_keepTheirRowsInMemory() {
    session.run(
        "CREATE TABLE t AS SELECT g, repeat('x', 100000) AS s FROM generate_series(1, 9) g");
    freeBytes = 0;

    assertThat(session.run("UPDATE t SET g = -g; DELETE FROM t WHERE g < -1 RETURNING s"))
        .hasSize(8);
    assertThat(session.run("SELECT g FROM t")).containsExactly("-1");
  }

  @Test
  @Tag("full")
  void update_ofKeysThatShrinksLargeRows_countsOnlyTheNewRows() {
    session.run("CREATE TABLE t (id int PRIMARY KEY, s text)");
    session.run("INSERT INTO t SELECT g, repeat('x', 900000) FROM generate_series(1, 20) g");
    session.run("INSERT INTO t SELECT g, repeat('x', 900000) FROM generate_series(21, 41) g");

    assertThat(session.run("UPDATE t SET id = -id, s = '' RETURNING id")).hasSize(41);
  }

  @Test
  void file_takesAllItCan_leavesRoomForASmallOne() {
    SpillSpace small = new SpillSpace(directory, () -> 1 << 20);
    Bytes block = Bytes.copyOf(new byte[64 << 10]);
    try (SpillFile first = new SpillFile(small, () -> 1);
        SpillFile second = new SpillFile(small, () -> 2)) {
      assertThatThrownBy(() -> Collections.nCopies(16, block).forEach(first::append))
          .hasMessageContaining("free disk space");
      second.append(block);
      assertThat(small.usedBytes()).isEqualTo(first.size() + block.length());
    }
  }

  @ForSeeds(5)
  void spool_addedToAndTruncated_equalsAList(long seed) {
    Random random = new Random(seed);
    Memory memory =
        new Memory(
            new Budget(new NodeBudget(Memory.BYTES_MAX, () -> 0)),
            1_000,
            () -> new SpillFile(space, random::nextLong));
    RowSpool spool = new RowSpool(memory);
    List<Long> model = new ArrayList<>();
    for (long i = 0; i < 300; i++) {
      spool.add(new Object[] {i});
      model.add(i);
      if (random.nextInt(20) == 0) {
        model.subList(random.nextInt(model.size()), model.size()).clear();
        spool.truncate(model.size());
      }
      int from = random.nextInt(model.size() + 1);
      assertThat(spool.from(from))
          .toIterable()
          .map(row -> row[0])
          .isEqualTo(model.subList(from, model.size()));
    }
    assertThat(memory.spilledBytes()).isPositive();
    memory.release();
  }

  @Test
  @Tag("full")
  void delete_ofRowsBeyondTheLimitOfAStatement_spills() {
    session.run("CREATE TABLE t (id int PRIMARY KEY, s text)");
    session.run("INSERT INTO t SELECT g, repeat('x', 900000) FROM generate_series(1, 20) g");
    session.run("INSERT INTO t SELECT g, repeat('x', 900000) FROM generate_series(21, 41) g");

    session.run("DELETE FROM t WHERE id > 1");

    assertThat(session.run("SELECT id FROM t")).containsExactly("1");
  }

  @Test
  void update_inSeveralBatches_checksUniqueValuesAtItsEnd() {
    session.run("SET work_mem = '64kB'; CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, s text)");
    session.run("INSERT INTO t SELECT g, g, repeat('x', 100000) FROM generate_series(1, 40) g");

    session.run("UPDATE t SET id = 41 - id");
    assertThat(session.stateOf("UPDATE t SET u = u % 39")).isEqualTo("23505");
    session.run("UPDATE t SET u = CASE WHEN u <= 20 THEN 21 - u ELSE u END, s = 'new'");

    assertThat(
            session.run(
                "SELECT count(*) FROM t WHERE s = 'new' AND u = CASE WHEN id > 20 THEN id - 20 ELSE 41 - id END"))
        .containsExactly("40");
  }

  @Test
  void memory_largeStatementsTakeAllTheyCan_leavesRoomForAMediumOne() {
    Budget node = new Budget(new NodeBudget(Memory.BYTES_MAX, () -> 0));
    Supplier<Memory.Account> statements =
        () -> new Memory(node, Memory.BYTES_MAX, () -> new SpillFile(space, () -> 1)).open(this);
    statements.get().add(Memory.BYTES_MAX);
    statements.get().add(Memory.BYTES_MAX / 2);
    assertThatThrownBy(() -> statements.get().add(Memory.BYTES_MAX / 2))
        .hasMessageContaining("too large");

    Memory.Account medium = statements.get();
    medium.add(2 << 20);

    assertThat(medium.isFull()).isFalse();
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
