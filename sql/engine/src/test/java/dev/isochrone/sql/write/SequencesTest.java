package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Stripes;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.Setbacks;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences in two regions. Europe has the values up to 1023, America the next 1,024. */
class SequencesTest {
  private static final String REGIONAL = "ALTER SEQUENCE s SET (locality = 'regional')";
  private static final String LOCAL = "SET isochrone.regions = 'local'";

  private final MemoryStore store = new MemoryStore();
  private final TestSession europe = node("eu-west");
  private final TestSession america = node("us-east");

  private TestSession node(String region) {
    return new TestSession(store.in(region), TestSession.node(region.hashCode()));
  }

  private static long next(TestSession session, String sequence) {
    return Long.parseLong(session.run("SELECT nextval('" + sequence + "')").get(0));
  }

  private static List<Long> take(TestSession session, int count) {
    return session.run("SELECT nextval('s') FROM generate_series(1, " + count + ")").stream()
        .map(Long::valueOf)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50, -7, 1024})
  void nextval_regional_keepsToItsStripeAndIncrement(int increment) {
    europe.run("CREATE SEQUENCE s INCREMENT " + increment + ";" + REGIONAL);
    List<TestSession> sessions = List.of(europe, america);
    for (TestSession session : sessions) {
      session.run(LOCAL);
      assertThat(take(session, 2500))
          .isEqualTo(
              LongStream.iterate(Integer.signum(increment), value -> value + increment)
                  .filter(value -> Stripes.of(value, 2) == sessions.indexOf(session))
                  .limit(2500)
                  .boxed()
                  .toList());
    }
  }

  @ForSeeds(5)
  void nextval_onSeveralNodesOfARegion_followsTheOrderOfStatements(long seed) {
    Random random = new Random(seed);
    for (int increment : List.of(1, -3)) {
      europe.run(
          "DROP SEQUENCE IF EXISTS s; CREATE SEQUENCE s INCREMENT " + increment + ";" + REGIONAL);
      List<TestSession> nodes = List.of(europe, node("eu-west"), node("eu-west"));
      List<Long> all = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        if (random.nextInt(10) == 0) {
          store.changeLeaders();
        }
        int count = 1 + random.nextInt(i % 10 == 0 ? 3000 : 5);
        take(nodes.get(random.nextInt(3)), count).forEach(value -> all.add(value * increment));
      }
      assertThat(all).isEqualTo(all.stream().sorted().distinct().toList());
    }
  }

  @Test
  void nextval_regional_drawsOnceForARowAndInBatchesForMany() {
    europe.run("CREATE SEQUENCE s;" + REGIONAL + "; SELECT nextval('s')");
    long before = store.draws();
    assertThat(next(node("eu-west"), "s")).isEqualTo(2);
    assertThat(store.draws() - before).isEqualTo(1);
    assertThat(take(europe, 3)).containsExactly(3L, 4L, 5L);
    assertThat(take(europe, 50_000)).startsWith(6L);
    assertThat(store.draws() - before).isLessThan(50);
  }

  @Test
  void draw_offerIsRepeatedLateOrForAnotherPool_addsNothing() {
    ValuePool pool = new ValuePool(7);
    var draw = new ValuePool.Draw(0, 2, 7, List.of(4L, 5L, 6L));

    assertThat(pool.draw(draw).values()).containsExactly(4L, 5L);
    assertThat(pool.draw(draw).values()).containsExactly(6L);
    assertThat(pool.draw(new ValuePool.Draw(0, 2, 7, List.of(1L))).values()).isEmpty();
    assertThat(new ValuePool(8).draw(draw).values()).isEmpty();
  }

  @Test
  void skipPast_thenAFailoverThatLosesAllLaterRows_keepsTheJump() {
    europe.run("CREATE SEQUENCE s MAXVALUE 4000001;" + REGIONAL + "; SELECT nextval('s')");
    int oid = Integer.parseInt(europe.run("SELECT 's'::regclass::oid").get(0));
    store.cutOffStandbys();
    var transaction = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    Sequences.skipPast(TestSession.node(1).context(store, transaction), oid, 1_000_000);
    long afterJump = next(europe, "s");
    store.failOver();

    assertThat(afterJump).isGreaterThan(1_000_000);
    assertThat(next(node("eu-west"), "s")).isGreaterThan(afterJump);
  }

  @ForSeeds(5)
  void nextval_throughFailoversAndChanges_neverRepeats(long seed) {
    Random random = new Random(seed);
    europe.run("CREATE SEQUENCE s MAXVALUE 4000001");
    List<String> changes =
        List.of(
            "SET (locality = 'regional')", "SET (home = 'us-east')", "INCREMENT 1", "INCREMENT 2");
    List<Long> all = new ArrayList<>();
    for (int round = 0; round < 12; round++) {
      int cutOffAt = random.nextInt(3);
      for (int i = 0; i < 12; i++) {
        if (i == cutOffAt) {
          store.cutOffStandbys();
        }
        try {
          all.addAll(take(random.nextInt(4) == 0 ? europe : america, 800));
        } catch (SqlException e) {
          assertThat(e.state().code()).isEqualTo("58000");
        }
      }
      store.failOver();
      if (random.nextBoolean()) {
        europe.run("ALTER SEQUENCE s " + changes.get(random.nextInt(changes.size())));
      }
    }
    assertThat(all.stream().distinct().count()).isGreaterThan(20_000).isEqualTo(all.size());
  }

  @Test
  void nextval_withoutStandbys_stopsAfterTwoLeads_whichEachFailoverSkips() {
    europe.run("CREATE SEQUENCE s MAXVALUE 2000001");
    store.cutOffStandbys();
    assertThat(take(europe, 4000)).endsWith(4000L);
    assertThat(europe.stateOf("SELECT nextval('s')")).isEqualTo("58000");
    store.failOver();
    store.cutOffStandbys();
    assertThat(take(america, 4000)).startsWith(4002L);
    store.failOver();
    assertThat(take(europe, 9000)).startsWith(8002L).endsWith(17_001L);
  }

  @Test
  void nextval_duringAnUpgrade_skipsNothing() {
    store.setFormatLevel(3);
    europe.run("CREATE SEQUENCE s");
    store.failOver();
    assertThat(next(europe, "s")).isEqualTo(1);
    assertThat(europe.stateOf(REGIONAL)).isEqualTo("0A000");
    store.setFormatLevel(4);
    assertThat(next(america, "s")).isEqualTo(1001);
  }

  @Test
  void setbacks_markOfAnotherClusterOrANewerDirectory_countsEachOnce() {
    Setbacks older = new Setbacks(-1, List.of(5));
    Setbacks newer = new Setbacks(-1, List.of(5, 9));
    long restored = new Setbacks(2, List.of(70)).renew(0);

    assertThat(newer.countSince(restored)).isEqualTo(3);
    assertThat(newer.countSince(older.renew(restored))).isEqualTo(1);
    assertThat(newer.countSince(older.renew(newer.renew(0)))).isZero();
  }

  @Test
  void setvalAndRestart_afterAFailover_holdInAllRegions() {
    europe.run("CREATE SEQUENCE s;" + REGIONAL);
    assertThat(next(america, "s")).isEqualTo(1024);
    store.failOver();
    europe.run("SELECT setval('s', 5000)");
    assertThat(List.of(next(europe, "s"), next(america, "s"))).containsExactly(5001L, 5120L);
    store.failOver();
    europe.run("ALTER SEQUENCE s RESTART");
    assertThat(List.of(next(europe, "s"), next(america, "s"))).containsExactly(1L, 1024L);
  }

  @Test
  void locality_inATransaction_commitsOrRollsBackWithIt() {
    europe.run("CREATE SEQUENCE s; SELECT nextval('s')");
    america.run("BEGIN; SAVEPOINT p;" + REGIONAL + "; ROLLBACK TO p");
    assertThat(next(america, "s")).isEqualTo(1001);
    america.run(REGIONAL);
    assertThat(take(america, 48)).startsWith(2001L).endsWith(2047L, 3072L);
    america.run("COMMIT");
    assertThat(List.of(next(europe, "s"), next(america, "s"))).containsExactly(4096L, 3073L);

    europe.run("BEGIN ISOLATION LEVEL SERIALIZABLE; SAVEPOINT p; ALTER SEQUENCE s INCREMENT 2");
    assertThat(europe.stateOf("ROLLBACK TO p; SELECT nextval('s')")).isEqualTo("55006");
  }

  @Test
  void ownedSequences_followTheirTable() {
    america.run(
        """
        BEGIN; CREATE TABLE t (id serial PRIMARY KEY) WITH (locality = 'by-row');
        INSERT INTO t DEFAULT VALUES; COMMIT;
        ALTER TABLE t ADD n bigserial UNIQUE;
        CREATE SEQUENCE a OWNED BY t.n; CREATE SEQUENCE b; ALTER SEQUENCE b OWNED BY t.n\
        """);
    String insert =
        LOCAL + "; SELECT nextval('a'), nextval('b'); INSERT INTO t DEFAULT VALUES RETURNING *";
    assertThat(europe.run(insert)).containsExactly("2048|2");
    assertThat(america.run(insert)).containsExactly("1025|1024");

    store.addRegion("ap-south");
    TestSession asia = node("ap-south");
    assertThat(next(asia, "t_id_seq")).isEqualTo(3072);
    asia.run("ALTER TABLE t SET (locality = 'by-row')");
    assertThat(asia.run(insert)).containsExactly("6144|3072");

    asia.run("RESET ALL; ALTER TABLE t SET (home = 'eu-west')");
    assertThat(europe.run(insert)).containsExactly("8025|5002");
    assertThat(america.stateOf("SELECT nextval('t_id_seq')")).isEqualTo("42501");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CYCLE", "AS smallint", "INCREMENT 2048"})
  void locality_unsuitableSettings_isRefused(String settings) {
    europe.run("CREATE TABLE t (n int); CREATE SEQUENCE s " + settings + " OWNED BY t.n");
    assertThat(europe.stateOf(REGIONAL)).isEqualTo("22023");
    europe.run("ALTER TABLE t SET (locality = 'by-row')");
    assertThat(europe.notices()).anyMatch(notice -> notice.contains("can't be regional"));

    europe.run("DROP SEQUENCE s; CREATE SEQUENCE s;" + REGIONAL);
    assertThat(europe.stateOf("ALTER SEQUENCE s " + settings)).isEqualTo("22023");
    assertThat(europe.stateOf("ALTER SEQUENCE s SET (locality = 'global')")).isEqualTo("22023");
  }
}
