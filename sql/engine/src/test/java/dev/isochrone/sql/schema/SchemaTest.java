package dev.isochrone.sql.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.write.TestSession;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SchemaTest {
  private static final String MIGRATIONS =
      """
      CREATE SCHEMA "Shop"
      CREATE TYPE mood AS ENUM ('sad')
      CREATE SEQUENCE ids
      CREATE TABLE "Shop".parent (id serial PRIMARY KEY, m mood, all_moods mood[])
      CREATE TABLE child (id int DEFAULT nextval('ids'), p int REFERENCES "Shop".parent, t text CHECK (t::mood = 'sad'))
      CREATE INDEX ON child (p)
      CREATE VIEW v AS SELECT m, 'ids'::regclass::text AS s FROM "Shop".parent
      CREATE MATERIALIZED VIEW mv AS SELECT id, 'sad'::mood::text AS m FROM child
      ALTER TYPE mood ADD VALUE 'glad'
      DROP MATERIALIZED VIEW mv
      DROP VIEW v
      ALTER TYPE mood RENAME TO feeling
      ALTER TABLE child RENAME TO kid
      TRUNCATE kid
      DROP SCHEMA "Shop" CASCADE
      """;

  private final MemoryStore store = new MemoryStore();
  private final TestSession session = new TestSession(store, TestSession.node(1));

  /** Tables are missing or copied, as after the restore of a part. */
  @ForSeeds(10)
  void with_anyOtherTables_equalsASchemaFromScratch(long seed) {
    store.setFormatLevel(seed % 2 == 0 ? FormatLevel.NEWEST : FormatFeature.DEFINITIONS.level());
    List<List<TableSpec>> states = new ArrayList<>();
    for (String statement : MIGRATIONS.lines().toList()) {
      session.run(statement);
      states.add(store.tables().all());
    }
    Random random = new Random(seed);
    Schema schema = Schema.of(store.tables());
    for (int round = 0; round < 60; round++) {
      List<TableSpec> tables = new ArrayList<>(states.get(random.nextInt(states.size())));
      TableSpec original = tables.get(random.nextInt(tables.size()));
      tables.add(
          original.as(
              999,
              TableName.parse("restored.copy"),
              new LoadState(original.firstId(), HlcTimestamp.MIN, Optional.empty())));
      tables.removeIf(any -> random.nextInt(6) == 0);
      schema = schema.with(new StoredTables(round, tables));

      assertThat(describe(schema)).isEqualTo(describe(Schema.of(schema.stored())));
      checkDependents(schema);
    }
  }

  private static List<Object> describe(Schema schema) {
    List<Object> facts = new ArrayList<>(schema.namespaces());
    schema
        .objects()
        .forEach(object -> facts.add(List.of(object.oid(), object.schema(), object.spec())));
    for (Table table : schema.tables()) {
      table.columns().stream()
          .map(SqlColumn::type)
          .forEach(type ->
              facts.add(
                  List.of(type.oid(), type.name(), type.category() == 'E' ? type.labels() : "")));
      facts.add(
          List.of(
              table.specs(), schema.referencesTo(table).size(), schema.sequencesOf(table).size()));
    }
    return facts;
  }

  private static void checkDependents(Schema schema) {
    List<Dependency> edges =
        schema.objects().stream()
            .flatMap(object -> schema.dependencies().of(object).stream())
            .sorted(Comparator.comparing(Dependency::kind))
            .toList();
    for (SqlObject target : schema.objects()) {
      assertThat(schema.dependencies().on(target.oid()))
          .isEqualTo(edges.stream().filter(edge -> edge.target().oid() == target.oid()).toList());
    }
  }

  @Test
  void with_changesOfOtherObjects_keepsAnObject() {
    session.run("CREATE TABLE bystander (a int)");
    Schema schema = Schema.of(store.tables());
    SqlObject bystander = schema.objects().get(0);

    for (String statement : MIGRATIONS.lines().toList()) {
      session.run(statement);
      schema = schema.with(store.tables());
      assertThat(schema.objectWithOid(bystander.oid())).as(statement).containsSame(bystander);
    }
  }
}
