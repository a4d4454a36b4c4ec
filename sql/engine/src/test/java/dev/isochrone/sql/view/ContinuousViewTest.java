package dev.isochrone.sql.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContinuousViewTest {
  private static final String CREATE =
      "CREATE MATERIALIZED VIEW v WITH (refresh = 'continuous') AS ";

  private final MemoryStore store = new MemoryStore();
  private final Engine engine = TestSession.node(1);
  private final TestSession session = new TestSession(store, engine);
  private final AtomicLong nanos = new AtomicLong();
  private final ViewKeeper keeper = newKeeper();

  @BeforeEach
  void createSource() {
    session.run(
        """
        CREATE TABLE sales (id int PRIMARY KEY, shop text, units int, total numeric(8,2), at timestamptz);
        INSERT INTO sales SELECT g, 's' || g % 3, g, g * 1.5, '2026-01-01 12:00Z'::timestamptz + g * interval '5 hours' FROM generate_series(1, 9) g;
        SET TIME ZONE 'Asia/Tokyo'\
        """);
  }

  private ViewKeeper newKeeper() {
    return new ViewKeeper(
        engine.library(),
        engine::context,
        store,
        engine.newWorkspace(store, () -> {}),
        nanos::get,
        () -> {});
  }

  private ViewStep.Result advance(ViewKeeper by) {
    return by.advance(engine.schemaOf(store.tables()).continuousViews().get(0));
  }

  private void catchUp() {
    while (advance(keeper) == ViewStep.Result.APPLIED) {}
  }

  private void endPause() {
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
  }

  /** Time stands still, so no refresh can hide a wrong step. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, shop || units FROM sales WHERE total > 5",
        "SELECT shop FROM sales",
        "SELECT count(*) AS n, count(units), sum(units), avg(total) FROM sales WHERE shop = 's1'",
        "SELECT shop, sum(total * units), avg(units), count(*) FILTER (WHERE units > 4) FROM sales GROUP BY 1",
        "SELECT at::date, units % 2 AS odd, sum(id::bigint) + 1 FROM sales GROUP BY 1, 2 HAVING count(*) > 1",
        "SELECT shop, total FROM sales GROUP BY 1, 2"
      })
  @Tag("ci")
  void view_afterEachStepOfTwoKeepers_equalsItsQueryAtItsMoment(String query) {
    session.run(CREATE + query);
    Random random = new Random(query.hashCode());
    ViewKeeper rival = newKeeper();
    store.interleave(() -> {
      if (random.nextInt(4) == 0) {
        assertThat(advance(rival)).isNotEqualTo(ViewStep.Result.NEEDS_REFRESH);
      }
    });
    NavigableMap<Long, List<String>> results = new TreeMap<>(Map.of(0L, session.run(query)));
    for (int i = 0; i < 150; i++) {
      session.run(randomWrite(random));
      results.put(store.lastCommitOf("sales"), session.run(query));
      if (random.nextInt(3) == 0) {
        assertThat(advance(keeper)).isNotEqualTo(ViewStep.Result.NEEDS_REFRESH);
        session.run("BEGIN ISOLATION LEVEL SERIALIZABLE");
        long moment =
            Long.parseLong(session.run("SELECT split_part(view_moment('v'), '.', 2)").get(0));
        assertThat(session.run("TABLE v"))
            .containsExactlyInAnyOrderElementsOf(results.floorEntry(moment).getValue());
        session.run("COMMIT");
      }
    }
    store.interleave(() -> {});
    catchUp();
    assertThat(session.run("TABLE v")).containsExactlyInAnyOrderElementsOf(session.run(query));
  }

  private static String randomWrite(Random random) {
    int id = random.nextInt(14);
    return switch (random.nextInt(6)) {
      case 0 -> "DELETE FROM sales WHERE id % " + (1 + random.nextInt(6)) + " = " + id % 3;
      case 1 -> "UPDATE sales SET shop = nullif('s" + id % 4 + "', 's3') WHERE id >= " + id;
      case 2 -> "UPDATE sales SET units = nullif(units + 1, 5), total = -total WHERE id <= " + id;
      default ->
          "INSERT INTO sales SELECT g, 's' || g %% 3, nullif(g, 4), %s / 4.0, '2026-01-01 12:00Z'::timestamptz + g * interval '2 hours' FROM generate_series(%1$s, %1$s + 3) g ON CONFLICT DO NOTHING"
              .formatted(id);
    };
  }

  @Test
  void view_whoseQueryFailsOnARow_keepsItsRows_untilThatRowIsGone() {
    session.run(
        CREATE + "SELECT sum(90 / units) FROM sales; INSERT INTO sales (id, units) VALUES (10, 0)");
    assertThat(advance(keeper)).isEqualTo(ViewStep.Result.NEEDS_REFRESH);
    endPause();
    assertThatThrownBy(() -> advance(keeper)).hasMessage("division by zero");
    assertThat(session.run("TABLE v")).containsExactly("253");

    session.run("UPDATE sales SET units = 1 WHERE id = 10");
    endPause();
    catchUp();
    assertThat(session.run("TABLE v")).containsExactly("343");
  }

  @Test
  void view_afterALoadOfItsSourceOrAFailover_isRefreshed() {
    session.run(
        CREATE
            + "SELECT count(*) FROM sales; ALTER TABLE sales ALTER units TYPE text; DELETE FROM sales WHERE id = 1");
    assertThat(advance(keeper)).isEqualTo(ViewStep.Result.NEEDS_REFRESH);
    endPause();
    catchUp();
    assertThat(session.run("TABLE v")).containsExactly("8");

    store.failOver();
    assertThat(advance(keeper)).isEqualTo(ViewStep.Result.NEEDS_REFRESH);
  }

  @Test
  @Tag("full")
  void view_beyondTheLimitOfATransaction_isLoadedWithItsStates() {
    session.run("INSERT INTO sales (id, units) SELECT g, g FROM generate_series(10, 62000) g");
    session.run(
        CREATE
            + "SELECT units, count(*) FROM sales GROUP BY 1; UPDATE sales SET units = 7 WHERE id IN (8, 61999)");
    catchUp();
    assertThat(session.run("SELECT count(*), max(count) FROM v")).containsExactly("61998|3");
  }

  @Test
  void create_inATransactionThatHasWrittenTheSource_isRefused() {
    assertThatThrownBy(() -> session.run("BEGIN; DELETE FROM sales; " + CREATE + "TABLE sales"))
        .hasMessageEndingWith("has written its source");
    assertThat(session.stateOf("ROLLBACK; TABLE v")).isEqualTo("42P01");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT max(id) FROM sales",
        "SELECT sum(units::float8) FROM sales",
        "SELECT count(DISTINCT shop) FROM sales",
        "SELECT DISTINCT shop FROM sales",
        "SELECT id FROM sales LIMIT 3",
        "SELECT a.id FROM sales a, sales b",
        "SELECT id, shop FROM sales GROUP BY id",
        "SELECT id, rank() OVER (ORDER BY id) FROM sales",
        "SELECT id FROM sales WHERE units IN (SELECT id FROM sales)",
        "SELECT id FROM sales WHERE at < now()",
        "SELECT id FROM sales WHERE at < 'today'",
        "SELECT age(at) FROM sales",
        "SELECT random() FROM sales",
        "SELECT current_setting('work_mem') FROM sales"
      })
  void create_withAQueryThatChangesCannotMaintain_isRefused(String query) {
    assertThatThrownBy(() -> session.run(CREATE + query))
        .hasMessageEndingWith("in a continuous view");
    assertThat(store.tables().all()).hasSize(1);
  }

  @Test
  void create_outsideTheResidencyDomainOfItsSource_isRefused() {
    session.run(
        "CREATE TABLE patients (id int PRIMARY KEY) WITH (residency = 'eu'); CREATE VIEW ids AS TABLE patients");
    assertThat(session.stateOf("CREATE MATERIALIZED VIEW v AS TABLE ids")).isEqualTo("42501");
    session.run("CREATE MATERIALIZED VIEW v WITH (residency = 'eu') AS TABLE ids");
    assertThat(store.tables().all().stream().filter(spec -> spec.visibleName().table().equals("v")))
        .hasSize(2)
        .allMatch(spec -> spec.placement().residency().isPresent());
  }
}
