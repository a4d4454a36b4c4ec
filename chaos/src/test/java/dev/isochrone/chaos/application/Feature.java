package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.hlc.HlcTimestamp;

/** The rows of docs/sql/features.md. Each trial uses a feature, and checks its effect. */
enum Feature {
  INDEX(
      "`CREATE INDEX`",
      cell -> {
        cell.run("CREATE INDEX by_age ON people (age)", "UPDATE people SET age = 31 WHERE id = 2");
        cell.await("SELECT name FROM people WHERE age = 31", "Bob");
        assertThat(cell.sql().rows("EXPLAIN SELECT * FROM people WHERE age = 31"))
            .anyMatch(line -> line.contains("by_age"));
      }),
  SERIAL(
      "serial ids and defaults",
      cell -> {
        cell.run(
            "CREATE TABLE notes (id serial PRIMARY KEY, n int DEFAULT 7) WITH (KIND)",
            "INSERT INTO notes DEFAULT VALUES",
            "INSERT INTO notes DEFAULT VALUES");
        cell.await("SELECT n FROM notes", "7", "7");
      }),
  UNIQUE(
      "`UNIQUE`",
      cell -> {
        cell.run("ALTER TABLE people ADD UNIQUE (name)");
        cell.fails("INSERT INTO people VALUES (3, 'Ada')", "23505");
      }),
  FOREIGN_KEY(
      "foreign keys",
      cell -> {
        cell.run(
            "CREATE TABLE pets (id int PRIMARY KEY, owner bigint) WITH (KIND)",
            "ALTER TABLE pets ADD FOREIGN KEY (owner) REFERENCES people",
            "INSERT INTO pets VALUES (1, 1)");
        cell.fails("DELETE FROM people WHERE id = 1", "23503");
      }),
  CHECK(
      "`CHECK` for new rows",
      cell -> {
        cell.run("ALTER TABLE people ADD CHECK (age > 0) NOT VALID");
        cell.fails("UPDATE people SET age = 0", "23514");
      }),
  VALIDATE(
      "`CHECK` and `NOT NULL` for existing rows",
      cell -> {
        cell.run("ALTER TABLE people ADD CHECK (age > 0), ALTER age SET NOT NULL");
        cell.fails("ALTER TABLE people ALTER until SET NOT NULL", "23502");
      }),
  COLUMNS(
      "adding, renaming and dropping columns",
      cell -> {
        cell.run(
            "ALTER TABLE people ADD n int DEFAULT 5, DROP until",
            "ALTER TABLE people RENAME age TO years");
        cell.await("SELECT * FROM people WHERE years = 30", "1 Ada 30 5", "2 Bob 30 5");
      }),
  REWRITE(
      "DDL that rewrites rows",
      cell -> {
        cell.run("ALTER TABLE people ALTER age TYPE text USING age || ' years'");
        cell.await("SELECT age FROM people WHERE name = 'Ada'", "30 years");
      }),
  TRUNCATE(
      "`TRUNCATE`",
      cell -> {
        cell.run("TRUNCATE people");
        cell.awaitNames();
      }),
  BLOCK(
      "`BEGIN`, `COMMIT`, `ROLLBACK`",
      cell -> {
        cell.run(
            "BEGIN; DELETE FROM people; ROLLBACK",
            "BEGIN; UPDATE people SET name = 'Eve' WHERE id = 1; COMMIT");
        cell.awaitNames("Eve", "Bob");
      }),
  LOCK(
      "[row locks](../guarantees/locks.md)",
      cell -> {
        cell.run("BEGIN; SELECT FROM people WHERE id = 1 FOR UPDATE");
        try (Sql other = cell.cluster().connectSql(Cluster.US)) {
          assertThat(
                  other.state(
                      "SELECT FROM " + cell.schema() + ".people WHERE id = 1 FOR UPDATE NOWAIT"))
              .isEqualTo("55P03");
        }
      }),
  LARGE(
      "[large values](../key-value/sql-tables.md#large-values)",
      cell -> {
        cell.run(
            "ALTER TABLE people ADD story text",
            "UPDATE people SET story = repeat('x', 2000000) WHERE id = 1");
        cell.await("SELECT sum(length(story)) FROM people", "2000000");
      }),
  VIEW(
      "materialized views",
      cell -> {
        cell.run(
            "CREATE MATERIALIZED VIEW total WITH (residency = 'us') AS SELECT count(*) FROM people",
            "DELETE FROM people WHERE id = 1",
            "REFRESH MATERIALIZED VIEW total");
        cell.await("TABLE total", "1");
      }),
  CONTINUOUS(
      "[continuous views](../developing/queries.md)",
      cell -> {
        cell.run(
            "CREATE MATERIALIZED VIEW total WITH (residency = 'us', refresh = 'continuous') AS SELECT count(*) FROM people",
            "DELETE FROM people WHERE id = 1");
        cell.await("TABLE total", "1");
      }),
  GRPC(
      "[writes through gRPC](../key-value/sql-tables.md#writes)",
      cell -> {
        cell.command("put TABLE KEY {\"name\":\"Eve\"}");
        cell.awaitNames("Eve", "Bob");
      }),
  PAST(
      "[reads of the past](../developing/history.md)",
      cell -> {
        HlcTimestamp before = Cluster.now();
        cell.run("DELETE FROM people");
        assertThat(cell.command("get TABLE KEY --as-of " + before)).contains("Ada");
      }),
  FEED(
      "[feeds](../developing/feeds.md)",
      cell -> {
        HlcTimestamp before = Cluster.now();
        cell.run("UPDATE people SET name = 'Eve' WHERE id = 1");
        assertThat(cell.command("watch TABLE --until now --from " + before + cell.domain()))
            .containsPattern("update .*Ada.*Eve");
      }),
  BACKUP(
      "[restore to a moment](../setup/backup.md)",
      cell -> {
        String place = cell.dir().resolve(cell.schema()) + " --key " + cell.newKey();
        String round =
            "backup run --once --name " + cell.schema() + " --to " + place + cell.domain();
        cell.command(round);
        cell.run("UPDATE people SET name = 'Eve' WHERE id = 1");
        HlcTimestamp moment = Cluster.now();
        cell.run("DELETE FROM people");
        cell.command(round);
        cell.command("restore --table TABLE --as TABLE_copy --at " + moment + " --from " + place);
        cell.await("SELECT name FROM people_copy", "Eve", "Bob");
      }),
  UNDROP(
      "[undrop](../setup/backup.md#undrop)",
      cell -> {
        cell.run("DROP TABLE people");
        cell.command("table undrop TABLE");
        cell.awaitNames("Ada", "Bob");
      }),
  EXPIRY(
      "[expiry](../key-value/data-model.md#expiry)",
      cell -> {
        cell.run("ALTER TABLE people SET (ttl = 'until')");
        cell.awaitNames("Bob");
      }),
  ERASURE(
      "[erasure](../operating/erasure.md)",
      cell -> {
        HlcTimestamp before = Cluster.now();
        cell.run("SELECT * FROM erase('people', 1)");
        cell.awaitNames("Bob");
        assertThat(cell.command("scan TABLE --as-of " + before + cell.domain()))
            .contains("Bob")
            .doesNotContain("Ada");
      }),
  SUBJECT(
      "[subjects](../operating/subjects.md)",
      cell -> {
        cell.run(
            "SELECT create_subject('%s', '%s', 'people/3')".formatted(cell.schema(), cell.newKey()),
            "INSERT INTO people VALUES (3, 'Eve')");
        cell.awaitNames("Ada", "Bob", "Eve");
        cell.run("SELECT erase_subject('%s')".formatted(cell.schema()));
        cell.awaitNames("Ada", "Bob");
      }),
  RELOCATION(
      "[fewer copies](../operating/relocation.md)",
      cell -> {
        cell.command("table relocate TABLE --copies none");
        cell.await(
            "SELECT 'copies=none' = ANY (reloptions) FROM pg_class WHERE oid = 'people'::regclass",
            "t");
        cell.awaitNames("Ada", "Bob");
      }),
  RESIDENCY(
      "[residency](../developing/residency.md) in one domain",
      cell -> {
        cell.run(
            "CREATE TABLE notes (id int PRIMARY KEY) WITH ("
                + cell.kind().options.replaceAll(", residency.*", "").replace("eu-west", "us-east")
                + ", residency = 'us')",
            "INSERT INTO notes VALUES (1)");
        assertThat(cell.command("residency check " + cell.schema() + ".notes"))
            .contains("inside their domains");
      }),
  TRIGGER(
      "[triggers](triggers.md)",
      cell -> {
        cell.run(
            "CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.name := upper(NEW.name); RETURN NEW; END'",
            "CREATE TRIGGER shout BEFORE UPDATE ON people FOR EACH ROW EXECUTE FUNCTION shout()",
            "UPDATE people SET age = 31 WHERE id = 2");
        cell.command("put TABLE KEY {\"name\":\"Eve\"}");
        cell.await("SELECT name FROM people", "EVE", "BOB");
      }),
  GENERATED(
      "generated columns",
      cell -> {
        cell.run(
            "CREATE TABLE boxes (id int PRIMARY KEY, side int, area int GENERATED ALWAYS AS (side * side) STORED) WITH (KIND)",
            "INSERT INTO boxes VALUES (1, 2)",
            "UPDATE boxes SET side = 3");
        cell.await("SELECT area FROM boxes", "9");
      }),
  INVERTED(
      "[inverted indexes](search.md)",
      cell -> {
        cell.run(
            "CREATE INDEX ON people USING gin (to_tsvector('simple', name))",
            "UPDATE people SET name = 'Bob and Ada' WHERE id = 2");
        cell.await("SELECT id FROM people WHERE to_tsvector('simple', name) @@ 'ada'", "1", "2");
      }),
  POLICY(
      "[row security](roles.md#row-security)",
      cell -> {
        cell.run(
            "ALTER TABLE people ENABLE ROW LEVEL SECURITY",
            "CREATE POLICY own ON people USING (id = 2)",
            "CREATE ROLE %1$s; GRANT USAGE ON SCHEMA %1$s TO %1$s; GRANT SELECT ON people TO %1$s"
                .formatted(cell.schema()),
            "BEGIN; SET LOCAL ROLE " + cell.schema());
        cell.awaitNames("Bob");
      }),
  VERIFY(
      "[verify](../recovery/verify.md)",
      cell -> {
        cell.await("SELECT coalesce(sum(found), 0) FROM verify_indexes('people')", "0");
      });

  interface Trial {
    void run(Cell cell) throws Exception;
  }

  final String title;

  // The trials have no state.
  @SuppressWarnings("ImmutableEnumChecker")
  final Trial trial;

  Feature(String title, Trial trial) {
    this.title = title;
    this.trial = trial;
  }
}
