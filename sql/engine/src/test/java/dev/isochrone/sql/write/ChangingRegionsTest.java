package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.ddl.Backfill;
import dev.isochrone.sql.ddl.Undrop;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The homes of related tables while regions are added and removed. */
class ChangingRegionsTest {
  private static final String AGAIN = "ALTER TABLE customers SET (locality = 'by-row')";
  private static final String ORDER =
      """
      WITH c AS (INSERT INTO customers DEFAULT VALUES RETURNING id),
        o AS (INSERT INTO orders (parent) SELECT id FROM c RETURNING id)
      INSERT INTO lines (parent) SELECT id FROM o RETURNING sql_home\
      """;

  private final MemoryStore store = new MemoryStore();
  private final Map<String, TestSession> sessions = new HashMap<>();
  private final TestSession europe = in("eu-west");

  ChangingRegionsTest() {
    europe.run("CREATE TABLE customers (id serial PRIMARY KEY) WITH (locality = 'by-row')");
    createChild("orders", "customers");
    createChild("lines", "orders");
    in("us-east").run(ORDER);
  }

  @Test
  void newTables_afterARemoval_takeRowsOfTheRemovedRegion() {
    store.removeRegion("us-east");

    createChild("reviews", "customers");
    europe.run(
        "CREATE TABLE shops (region text) WITH (locality = 'by-row', home_column = 'region')");

    assertThat(europe.run("INSERT INTO reviews (parent) TABLE customers RETURNING sql_home"))
        .containsExactly("us-east");
    assertThat(europe.run("INSERT INTO shops VALUES ('us-east') RETURNING region"))
        .containsExactly("us-east");
  }

  @Test
  void setLocality_afterARemoval_keepsTheRowsOfThatRegion() {
    europe.run("CREATE TABLE prices WITH (locality = 'global') AS SELECT 7");
    store.removeRegion("us-east");

    europe.run(AGAIN + "; ALTER TABLE prices SET (locality = 'global')");

    assertThat(europe.run("SELECT sql_home FROM customers")).containsExactly("us-east");
    assertThat(europe.run("TABLE prices")).containsExactly("7");
    assertThat(table("prices").homes()).containsExactly("eu-west");
  }

  @Test
  void missingHomes_afterAnAddition_listsParentsFirst_untilTheyHaveTheHome() {
    String missing = "SELECT statement FROM isochrone_missing_homes ORDER BY step";
    store.addRegion("ap-south");
    assertThat(europe.run(missing))
        .first()
        .isEqualTo(AGAIN.replace("customers", "public.customers"));

    europe.run(europe.run(missing).get(0));

    assertThat(europe.run(missing)).isEmpty();
    assertThat(in("ap-south").run(ORDER)).containsExactly("ap-south");
  }

  @Test
  void setLocality_afterAnAddition_makesAllDescendantsLocalInOneCommit() {
    store.addRegion("ap-south");
    long version = store.tables().version();

    europe.run("BEGIN;" + AGAIN);
    assertThat(store.tables().version()).isEqualTo(version);
    europe.run("COMMIT");

    assertThat(in("ap-south").run("SET isochrone.regions = 'local';" + ORDER))
        .containsExactly("ap-south");
  }

  @Test
  void setLocality_ofAParent_keepsTheOptionsAndPinnedSequencesOfItsChildren() {
    europe.run(
        """
        ALTER TABLE orders SET (home_of = 'parent', random_ids = true, arbiter = 'us-east');
        ALTER SEQUENCE orders_id_seq SET (home = 'eu-west')\
        """);
    store.addRegion("ap-south");

    europe.run(AGAIN);

    assertThat(table("orders").anchor()).isEqualTo("us-east");
    assertThat(table("orders").locality().orElseThrow().trustsUuids()).isTrue();
    assertThat(
            in("ap-south")
                .stateOf("SET isochrone.regions = 'local'; SELECT nextval('orders_id_seq')"))
        .isEqualTo("42501");
  }

  @Test
  void undrop_parentHasGainedAHomeSince_takesRowsThere() {
    europe.run("DROP TABLE orders, lines");
    store.addRegion("ap-south");
    europe.run(AGAIN + "; UPDATE customers SET sql_home = 'ap-south'");

    assertThat(undrop("lines")).isEmpty();

    assertThat(europe.run("SELECT sql_home FROM lines")).containsExactly("ap-south");
    assertThat(in("ap-south").run(ORDER)).containsExactly("ap-south");
  }

  /** Release 0.4.0 could give a parent a home without its children. */
  @Test
  void insert_tablesDisagree_namesAStatementThatMendsAll() {
    store.addRegion("ap-south");
    europe.run(AGAIN + "; TRUNCATE orders, lines");
    narrow("orders");
    narrow("lines");

    SqlException refusal =
        catchThrowableOfType(SqlException.class, () -> in("ap-south").run(ORDER));
    assertThat(refusal.fields().values()).contains("To add a region, run: " + AGAIN);
    europe.run(AGAIN);

    assertThat(in("ap-south").run(ORDER)).containsExactly("ap-south");
  }

  @ForSeeds(20)
  void randomChangesOfRegionsAndTables_everyParentCanHaveChildren(long seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<String> regions = new ArrayList<>(List.of("eu-west", "us-east"));
    List<String> children = new ArrayList<>(List.of("orders", "lines"));
    Map<String, String> parents = new HashMap<>(Map.of("orders", "customers", "lines", "orders"));
    for (int step = 0; step < 20; step++) {
      String child = children.get(random.nextInt(children.size()));
      TestSession session = in(regions.get(random.nextInt(regions.size())));
      switch (random.nextInt(8)) {
        case 0, 1 -> {
          regions.add("region-" + step);
          store.addRegion("region-" + step);
        }
        case 2 -> {
          if (regions.size() > 1) {
            store.removeRegion(regions.remove(1 + random.nextInt(regions.size() - 1)));
          }
        }
        case 3 -> {
          String parent = random.nextBoolean() ? child : "customers";
          children.add("child" + step);
          parents.put("child" + step, parent);
          createChild("child" + step, parent);
        }
        case 4 -> session.run(AGAIN);
        case 5 -> session.run("ALTER TABLE %s SET (home_of = 'parent')".formatted(child));
        case 6 -> session.run("TRUNCATE %s CASCADE".formatted(child));
        default -> {
          session.run("ALTER TABLE %s DROP CONSTRAINT up;".formatted(child) + AGAIN);
          session.run("UPDATE customers SET sql_home = current_region() WHERE id % 2 = 0");
          session.run(
              "ALTER TABLE %s ADD CONSTRAINT up FOREIGN KEY (parent) REFERENCES %s %s"
                  .formatted(child, parents.get(child), random.nextBoolean() ? "NOT VALID" : ""));
          session.run("ALTER TABLE %s VALIDATE CONSTRAINT up".formatted(child));
        }
      }
      TestSession writer = in(regions.get(random.nextInt(regions.size())));
      writer.run("INSERT INTO customers DEFAULT VALUES");
      children.forEach(each -> requireChildren(writer, each, requireNonNull(parents.get(each))));
    }
  }

  /** Adds a child in each home that has a parent, and expects all children with their parents. */
  private void requireChildren(TestSession session, String child, String parent) {
    assertThat(table(child).homes()).containsAll(table(parent).homes());
    session.run(
        "INSERT INTO %s (parent) SELECT max(id) FROM %s GROUP BY sql_home"
            .formatted(child, parent));
    assertThat(
            session.run(
                "SELECT c.id FROM %s c LEFT JOIN %s p ON c.parent + 0 = p.id + 0 WHERE c.sql_home IS DISTINCT FROM p.sql_home"
                    .formatted(child, parent)))
        .isEmpty();
  }

  private void createChild(String name, String parent) {
    europe.run(
        "CREATE TABLE %s (id serial PRIMARY KEY, parent int CONSTRAINT up REFERENCES %s) WITH (home_of = 'parent')"
            .formatted(name, parent));
  }

  /** Takes ap-south from the homes of an empty table. */
  private void narrow(String name) {
    Table table = table(name);
    var narrowed = table.locality().map(own -> own.withHomes(List.of("eu-west", "us-east")));
    var _ =
        Draft.apply(
            store,
            Schema.of(store.tables()),
            () -> {},
            draft -> {
              draft.put(
                  table.spec(),
                  table.object().definition().with(table.definition().withLocality(narrowed)));
              return draft;
            });
  }

  private List<String> undrop(String name) {
    Engine engine = TestSession.node(0);
    TableSpec dropped =
        store.keptTables().stream()
            .filter(table -> table.undropped().name().table().equals(name))
            .reduce((earlier, later) -> later)
            .orElseThrow();
    var backfill = new Backfill(engine.library(), store, own -> engine.context(store, own));
    return Undrop.run(engine.library(), backfill.context(), dropped).validate();
  }

  private Table table(String name) {
    return Schema.of(store.tables()).table(TableName.parse(name)).orElseThrow();
  }

  private TestSession in(String region) {
    return sessions.computeIfAbsent(
        region, any -> new TestSession(store.in(region), TestSession.node(region.hashCode())));
  }
}
