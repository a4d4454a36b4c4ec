package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class DocumentWriterTest {
  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);

  @BeforeEach
  void createTables() {
    session.run(
        """
        CREATE DOMAIN positive AS int CHECK (VALUE > 0);
        CREATE TYPE pair AS (n positive, net cidr);
        CREATE TABLE t (id smallint PRIMARY KEY, name varchar(3) UNIQUE, n numeric(4,1) DEFAULT 2 CHECK (n > 0), j jsonb, a int[], d positive, p pair, bits bit(2));
        CREATE TABLE c (t int REFERENCES t ON DELETE CASCADE);
        INSERT INTO t VALUES (1, 'a'); INSERT INTO c VALUES (1)
        """);
  }

  static Stream<Arguments> invalid() {
    return Stream.of(
        Arguments.of(2, Map.of("name", "a"), "23505"),
        Arguments.of(2, Map.of("name", "long"), "22001"),
        Arguments.of(2, Map.of("name", "\0"), "22021"),
        Arguments.of(40_000, Map.of(), "22003"),
        Arguments.of(2, Map.of("n", BigDecimal.ZERO), "23514"),
        Arguments.of(2, Map.of("n", "1"), "42804"),
        Arguments.of(2, Map.of("j", "{"), "22P02"),
        Arguments.of(2, Map.of("d", 0), "23514"),
        Arguments.of(2, Map.of("p", List.of(0, "::1")), "23514"),
        Arguments.of(2, Map.of("p", List.of(1, "10.0.0.1/8")), "22P02"),
        Arguments.of(2, Map.of("p", List.of(1)), "42804"),
        Arguments.of(2, Map.of("bits", "1"), "22026"),
        Arguments.of(2, Map.of("a", List.of("x")), "42804"),
        Arguments.of(2, Map.of("a", List.of(1L << 40)), "22003"));
  }

  @ParameterizedTest
  @MethodSource("invalid")
  void put_invalidRow_isRefused(int id, Map<String, ?> fields, String state) {
    SqlException error =
        catchThrowableOfType(
            SqlException.class,
            () -> run(writer -> writer.put(spec(), Key.of(id), Document.of(fields))));

    assertThat(error.state().code()).isEqualTo(state);
  }

  @Test
  void put_validRows_getDefaultsAndEntries() {
    run(writer ->
        writer.put(
            spec(), Key.of(1), Document.of(Map.of("name", "b", "n", new BigDecimal("1.25")))));
    run(writer -> writer.put(spec(), Key.of(2), Document.of(Map.of("name", "a"))));

    assertThat(session.run("SELECT id, name, n FROM t ORDER BY id"))
        .containsExactly("1|b|1.3", "2|a|2.0");
    run(writer ->
        assertThat(writer.lookup(spec(), "t_name_key", List.of(KeyPart.of("a"))))
            .toIterable()
            .map(StoreTransaction.Row::key)
            .containsExactly(Key.of(2)));
  }

  @Test
  void lookup_partialIndexOnAnExpression_findsOnlyItsRows() {
    session.run("CREATE UNIQUE INDEX i ON t (upper(name)) WHERE id > 1");
    run(writer -> writer.put(spec(), Key.of(2), Document.of(Map.of("name", "A"))));

    run(writer ->
        assertThat(writer.lookup(spec(), "i", List.of(KeyPart.of("A"))))
            .toIterable()
            .map(StoreTransaction.Row::key)
            .containsExactly(Key.of(2)));
  }

  @Test
  void delete_rowHasLostAChunk_makesItsTableReadableAgain() {
    session.run("UPDATE t SET j = to_jsonb(repeat('x', 1100000))");
    SqlTransaction damage = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    damage.table(spec()).delete(Key.of(1, "j.1.chunk"));
    damage.commit();
    assertThat(session.stateOf("TABLE t")).isEqualTo("40001");

    run(writer -> writer.delete(spec(), Key.of(1)));

    assertThat(session.run("TABLE t")).isEmpty();
  }

  @Test
  void putAll_twoReplicasOfARow_leavesOneEntryInEachHome() {
    session.run("ALTER TABLE t SET (locality = 'global')");
    Map<Key, Document> rows =
        Map.of(
            Key.of("eu-west", 1), Document.of(Map.of("name", "b")),
            Key.of("us-east", 1), Document.of(Map.of("name", "c")));

    run(writer -> writer.putAll(spec(), rows));

    var table = Schema.of(store.tables()).table(spec().name()).orElseThrow();
    var index = table.indexes().stream().filter(each -> !each.isKey()).findAny().orElseThrow();
    SqlTransaction reader = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    assertThat(reader.table(index.entries().spec()).scan(RowScan.ALL, Guard.NONE))
        .toIterable()
        .hasSameSizeAs(table.homes());
  }

  @Test
  void putAll_overLargeAndSmallRows_replacesThem() {
    session.run("UPDATE t SET j = to_jsonb(repeat('x', 1100000))");
    for (String name : List.of("b", "c")) {
      Document row = Document.of(Map.of("name", name));

      run(writer -> writer.putAll(spec(), Map.of(Key.of(1), row, Key.of(2), Document.EMPTY)));

      assertThat(session.run("SELECT max(name), count(*) FROM t WHERE j IS NULL"))
          .containsExactly(name + "|2");
    }
  }

  @Test
  void delete_parent_cascades() {
    run(writer -> writer.delete(spec(), Key.of(1)));

    assertThat(session.run("TABLE c")).isEmpty();
  }

  @Test
  void put_deferredConstraints_areCheckedByTheRequest() {
    session.run(
        "ALTER TABLE t ADD up int UNIQUE INITIALLY DEFERRED REFERENCES t INITIALLY DEFERRED; UPDATE t SET up = 1");

    assertThatThrownBy(
            () -> run(writer -> writer.put(spec(), Key.of(2), Document.of(Map.of("up", 1)))))
        .hasMessageContaining("t_up_key");
    assertThatThrownBy(
            () -> run(writer -> writer.put(spec(), Key.of(3), Document.of(Map.of("up", 9)))))
        .hasMessageContaining("t_up_fkey");
  }

  @Test
  void put_checkWithAnEndlessFunction_endsAtTheDeadline() {
    session.run(
        "CREATE FUNCTION spin() RETURNS bool LANGUAGE plpgsql AS 'BEGIN LOOP END LOOP; END'; ALTER TABLE t ADD CHECK (spin()) NOT VALID");
    SqlTransaction transaction = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    var writer =
        new DocumentWriter(
            engine.library(),
            engine.context(
                store,
                transaction,
                StoreLocks.IGNORED,
                spec().name(),
                TimeLimit.in(Duration.ofMillis(50), engine.ticker())));
    assertThatThrownBy(() -> writer.put(spec(), Key.of(2), Document.EMPTY))
        .hasMessageContaining("too long");
  }

  private TableSpec spec() {
    return Schema.of(store.tables()).relation("public", "t").orElseThrow().spec();
  }

  private void run(Consumer<DocumentWriter> request) {
    SqlTransaction transaction = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    DocumentWriter writer =
        new DocumentWriter(engine.library(), engine.context(store, transaction));
    request.accept(writer);
    writer.finish();
    transaction.commit();
  }
}
