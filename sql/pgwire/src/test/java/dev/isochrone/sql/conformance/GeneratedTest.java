package dev.isochrone.sql.conformance;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/**
 * Compares generated statements with PostgreSQL in rows, names, types and SQLSTATE: as planned for
 * tables of several sizes, without push-down, without rewriting, and spilling. {@code
 * -Dstatements=N} sets their number for each seed.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GeneratedTest {
  private static final int STATEMENTS = Integer.getInteger("statements", 200);

  @AutoClose private final Postgres postgres;

  GeneratedTest() throws IOException {
    postgres = Postgres.start();
  }

  @ForSeeds(10)
  void queriesAndWrites_generated_answerAsPostgres(long seed) throws Exception {
    MemoryStore store = new MemoryStore();
    store.inflate(List.of(1, 50, 2_000, 20_000).get((int) (seed % 4)));
    try (Pair pair = new Pair(postgres, store)) {
      GeneratedStatements.compare(seed, STATEMENTS, pair);
    }
  }

  @ForSeeds(10)
  void queriesAndWrites_withLocalities_answerAsPostgres(long seed) throws Exception {
    List<String> options =
        seed % 2 == 0
            ? List.of(
                "a SET (locality = 'global')",
                "b SET (locality = 'global')",
                "c SET (locality = 'by-row')")
            : List.of(
                "a SET (locality = 'by-row')",
                "b SET (home_of = 'a_id')",
                "c SET (home_of = 'a_id')");
    MemoryStore store = new MemoryStore();
    store.inflate(List.of(1, 2_000, 50).get((int) (seed % 3)));
    try (Pair pair = new Pair(postgres, store)) {
      GeneratedStatements.compare(
          seed, STATEMENTS, pair, options.stream().map("ALTER TABLE "::concat).toList());
    }
  }

  @ForSeeds(10)
  void migrations_generated_answerAsPostgres(long seed) throws Exception {
    try (Pair pair = new Pair(postgres)) {
      new MigrationGenerator(new Choices(seed)).compare(STATEMENTS / 10, pair);
    }
  }

  @ForSeeds(20)
  void rights_generated_refuseAsPostgres(long seed) throws Exception {
    try (Pair pair = new Pair(postgres)) {
      new RightsGenerator(seed).compare(STATEMENTS, pair);
    }
  }

  /** Many of the patterns are ambiguous, so we may refuse to extract their groups. */
  @ForSeeds(5)
  void regularExpressions_generated_answerAsPostgresOrAreRefused(long seed) throws Exception {
    Choices choose = new Choices(seed);
    Tally tally = new Tally();
    try (Pair pair = new Pair(postgres)) {
      for (int i = 0; i < STATEMENTS; i++) {
        String call =
            choose.of(
                "regexp_like(t, p, '%s')",
                "regexp_replace(t, p, '<\\&>', 'g%s')",
                "regexp_match(t, p, '%s')",
                "regexp_split_to_array(t, p, '%s')");
        List<String> texts =
            Stream.generate(() ->
                    String.join(
                        "",
                        choose.some(7, () -> choose.of("a", "a", "a", "b", "b", "B", " ", "\n"))))
                .limit(12)
                .toList();
        String sql =
            "SELECT t, %s FROM unnest(ARRAY['%s']) t, (SELECT '%s'::text) r(p)"
                .formatted(
                    call.formatted(choose.of("", "", "i", "n")),
                    String.join("', '", texts),
                    pattern(choose, 2));
        tally.add(sql, pair.postgres(sql), pair.ours(sql));
      }
    }
    tally.check(0.4);
  }

  private static String pattern(Choices choose, int depth) {
    Supplier<String> atom =
        () ->
            depth > 0 && choose.oneIn(3)
                ? choose.of("(", "(", "(?:") + pattern(choose, depth - 1) + ")"
                : choose.of("a", "a", "b", "ab", ".", "[^a]", "\\w", "\\S", "[a-b]");
    Supplier<String> piece =
        () ->
            choose.oneIn(12)
                ? choose.of("^", "$", "\\y", "\\Y", "\\ma", "b\\M")
                : atom.get()
                    + (choose.oneIn(2)
                        ? ""
                        : choose.of("*", "+", "?", "?", "{2}", "{0,2}")
                            + (choose.oneIn(6) ? "?" : ""));
    return String.join(
        "|", choose.some(choose.oneIn(3) ? 2 : 1, () -> String.join("", choose.some(3, piece))));
  }
}
