package dev.isochrone.sql.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.TestSession;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class VerificationTest {
  private final MemoryStore store = new MemoryStore();
  private final TestSession sql = new TestSession(store, TestSession.node(1));

  VerificationTest() {
    sql.run(
        """
        CREATE TABLE users (id bigint PRIMARY KEY, email text UNIQUE, n int, price numeric(6, 2), note text);
        CREATE INDEX by_n ON users ((n + 1) DESC) INCLUDE (price) WHERE id > 1;
        CREATE TABLE posts (id bigint PRIMARY KEY, author bigint REFERENCES users);
        INSERT INTO users SELECT i, 'u' || i, nullif(i, 5), 1.5 FROM generate_series(1, 6) i\
        """);
  }

  @Test
  void repairIndexes_rowsHaveLostWrites_correctsAllEntries() {
    tear(
        "DELETE FROM users WHERE id = 2; INSERT INTO users VALUES (7, 'u2'), (8, 'u8'); UPDATE users SET price = 2 WHERE id = 3",
        any -> true);

    assertThat(call("verify_indexes('users')"))
        .containsExactly(
            "by_n|missing entries|2|0",
            "by_n|surplus entries|2|0",
            "users_email_key|missing entries|1|0",
            "users_email_key|surplus entries|2|0");
    assertThat(call("repair_indexes('users')")).contains("by_n|missing entries|2|2");
    assertThat(call("verify_indexes('users')")).isEmpty();
    assertThat(sql.run("SELECT id FROM users WHERE email = 'u2'")).containsExactly("2");
  }

  @Test
  void repairIndexes_invertedIndex_correctsEachToken() {
    sql.run(
        "UPDATE users SET note = 'a b c'; CREATE INDEX words ON users USING gin (to_tsvector('simple', note))");
    tear("UPDATE users SET note = 'c d' WHERE id = 2", any -> true);

    assertThat(call("repair_indexes('users')"))
        .containsExactly("words|missing entries|2|2", "words|surplus entries|1|1");
    assertThat(call("verify_indexes('users')")).isEmpty();
  }

  @Test
  void repairIndexes_twoRowsWithOneValue_reportsThemUntilOneHasGone() {
    tear("DELETE FROM users WHERE id = 1", any -> true);
    sql.run("INSERT INTO users VALUES (7, 'u1')");

    assertThat(call("repair_indexes('users')"))
        .containsExactly("users_email_key|duplicate values|1|0");
    sql.run("DELETE FROM users WHERE id = 7");
    assertThat(call("repair_indexes('users')"))
        .containsExactly("users_email_key|missing entries|1|1");
  }

  @Test
  void repairIndexes_writerAfterTheSnapshot_keepsItsEntries() {
    tear(
        "DELETE FROM users WHERE id = 2; INSERT INTO users VALUES (7, 'u7', 7), (8, 'u8', 8)",
        any -> true);
    TestSession writer = new TestSession(store, TestSession.node(2));
    long read = store.rowsRead();
    store.interleave(() -> {
      if (store.rowsRead() > read) {
        writer.run(
            "DELETE FROM users WHERE id = 2; INSERT INTO users VALUES (7, 'u7', 7), (9, 'u8', 8) ON CONFLICT DO NOTHING");
      }
    });

    assertThat(call("repair_indexes('users')")).hasSize(4);
    store.interleave(() -> {});
    assertThat(sql.run("SELECT id FROM users WHERE email = 'u8'")).containsExactly("9");
    assertThat(call("verify_indexes('users')")).isEmpty();
  }

  @Test
  void verifyIndexes_homesByRow_acceptsLeftClaims_andFindsATenantInTwoHomes() {
    sql.run(
        "ALTER TABLE users SET (locality = 'by-row'); UPDATE users SET sql_home = 'us-east' WHERE id > 3");
    new TestSession(store.in("us-east"), TestSession.node(2)).run("DELETE FROM users WHERE id = 4");
    assertThat(call("verify_indexes('users')")).isEmpty();

    tear(
        "UPDATE users SET sql_home = 'us-east' WHERE id = 1",
        key -> HomeKeys.homeOf(key).equals("eu-west"));
    assertThat(call("repair_indexes('users')"))
        .contains("users_pkey|duplicate values|1|0", "users_email_key|duplicate values|1|0");
  }

  @Test
  void verifyForeignKeys_childIsAwayFromItsParent_findsIt_untilTheValidKeyIsValidatedAgain() {
    sql.run(
        """
        CREATE TABLE teams (id int PRIMARY KEY) WITH (locality = 'by-row');
        CREATE TABLE projects (team int CONSTRAINT parent REFERENCES teams, id int, PRIMARY KEY (team, id)) WITH (home_of = 'team');
        INSERT INTO teams VALUES (1);
        INSERT INTO projects VALUES (1, 1)\
        """);
    tear("projects", "UPDATE teams SET sql_home = 'us-east'", key -> true);
    assertThat(call("verify_foreign_keys('projects')")).containsExactly("parent|strays|1|0");

    sql.run("ALTER TABLE projects VALIDATE CONSTRAINT parent");

    assertThat(call("verify_foreign_keys('projects')")).isEmpty();
    assertThat(sql.run("SELECT sql_home FROM projects WHERE team = 1")).containsExactly("us-east");
  }

  @Test
  void verifyIndexes_globalRowsDiffer_countsEachOnce_untilTheyAreWrittenAgain() {
    sql.run("ALTER TABLE users SET (locality = 'global')");
    tear(
        "UPDATE users SET n = 9 WHERE id = 2; INSERT INTO users VALUES (7, 'u7')",
        key -> HomeKeys.homeOf(key).equals("us-east"));

    assertThat(call("repair_indexes('users')")).contains("users|differing replicas|2|0");
    sql.run("UPDATE users SET n = n WHERE id IN (2, 7); SELECT repair_indexes('users')");
    assertThat(call("verify_indexes('users')")).isEmpty();
  }

  @Test
  void verifyIndexes_chunksAreLost_reportsTheRow() {
    tear(
        "UPDATE users SET note = repeat('x', 1100000) WHERE id = 2", key -> key.parts().size() > 1);

    assertThat(call("repair_indexes('users')"))
        .containsExactly("users|incomplete large values|1|0");
  }

  @Test
  void verifyForeignKeys_parentIsLost_namesTheChild() {
    tear(
        "INSERT INTO users VALUES (7); INSERT INTO posts VALUES (1, 1), (2, NULL), (3, 7)",
        any -> true);

    assertThat(sql.run("SELECT name, found, example FROM verify_foreign_keys('posts')"))
        .containsExactly("posts_author_fkey|1|3");
  }

  @Test
  void functions_withoutACommittedTableOrReadOnly_areRefused() {
    assertThat(sql.stateOf("SELECT verify_indexes('by_n')")).isEqualTo("42809");
    assertThat(sql.stateOf("BEGIN; CREATE INDEX ON users (n); SELECT repair_indexes('users')"))
        .isEqualTo("42809");
    assertThat(sql.stateOf("ROLLBACK; BEGIN READ ONLY; SELECT repair_indexes('users')"))
        .isEqualTo("25006");
  }

  private List<String> call(String function) {
    return sql.run("SELECT name, problem, found, repaired FROM " + function + " ORDER BY 1, 2");
  }

  /** Runs statements, and takes back what they did to some stored rows of users. */
  private void tear(String statements, Predicate<Key> isLost) {
    tear("users", statements, isLost);
  }

  private void tear(String name, String statements, Predicate<Key> isLost) {
    TableSpec table = Schema.of(store.tables()).table(TableName.parse(name)).orElseThrow().spec();
    List<Row> before = scan(table, isLost);
    sql.run(statements);
    SqlTransaction undo = begin();
    scan(table, isLost).forEach(row -> undo.table(table).delete(row.key()));
    before.forEach(row -> undo.table(table).put(row));
    undo.commit();
  }

  private List<Row> scan(TableSpec table, Predicate<Key> filter) {
    return Streams.stream(begin().table(table).scan(RowScan.ALL, Guard.NONE))
        .filter(row -> filter.test(row.key()))
        .toList();
  }

  private SqlTransaction begin() {
    return SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
  }
}
