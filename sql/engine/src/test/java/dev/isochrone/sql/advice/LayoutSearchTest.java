package dev.isochrone.sql.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.activity.Footprint.Read;
import dev.isochrone.sql.activity.Footprint.Verb;
import dev.isochrone.sql.activity.Footprint.Write;
import dev.isochrone.sql.advice.TableFacts.ForeignKey;
import dev.isochrone.sql.advice.TableFacts.Start;
import dev.isochrone.sql.advice.TableFacts.Unique;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The search, against a trial of all layouts. {@code LocalityForecastTest} checks the costs. */
class LayoutSearchTest {
  private static final int ID = 1;
  private static final int NAME = 2;
  private static final int TURNS = 20;

  @ForSeeds(10)
  void search_ofSmallSchemas_nearlyAlwaysFindsTheCheapestLayout(long seed) {
    Random random = new Random(seed);
    int misses = 0;
    for (int turn = 0; turn < TURNS; turn++) {
      Workload workload = workload(random, 5, 12);
      LayoutSearch search = new LayoutSearch(workload, () -> {});
      List<Map<Integer, Choice>> all = allLayouts(workload);

      Map<Integer, Choice> found = search.search();

      assertThat(all).contains(found);
      long cost = search.cost(found);
      for (Map<Integer, Choice> other : all) {
        if (Maps.difference(found, other).entriesDiffering().size() == 1) {
          assertThat(search.cost(other)).isGreaterThanOrEqualTo(cost);
        }
      }
      long least = all.stream().mapToLong(search::cost).min().orElseThrow();
      misses += cost - least < CostModel.TRIP ? 0 : 1;
    }

    assertThat(misses).isLessThanOrEqualTo(1);
  }

  @Test
  @Tag("full")
  void search_ofALargeSchema_endsWithAValidLayout() {
    Workload workload = workload(new Random(1), 500, 2_000);
    assertThat(isValid(LayoutSearch.run(workload, () -> {}))).isTrue();
  }

  private static List<Map<Integer, Choice>> allLayouts(Workload workload) {
    return Lists.cartesianProduct(workload.tables().stream().map(TableFacts::options).toList())
        .stream()
        .<Map<Integer, Choice>>map(choices ->
            Maps.toMap(
                IntStream.rangeClosed(1, choices.size()).iterator(), oid -> choices.get(oid - 1)))
        .filter(LayoutSearchTest::isValid)
        .toList();
  }

  /** Each chain of parents ends at a table with homes by row. */
  private static boolean isValid(Map<Integer, Choice> layout) {
    for (Choice choice : layout.values()) {
      Choice top = choice;
      for (int i = 0; i < layout.size() && top.follows(); i++) {
        top = Objects.requireNonNull(layout.get(top.parent()));
      }
      if (choice.follows() && !top.equals(Choice.BY_ROW)) {
        return false;
      }
    }
    return true;
  }

  private static Workload workload(Random random, int tableCount, int statementCount) {
    List<TableFacts> tables =
        IntStream.rangeClosed(1, tableCount)
            .mapToObj(oid -> table(random, oid, tableCount))
            .toList();
    List<Workload.Calls> statements = new ArrayList<>();
    for (int i = 0; i < statementCount; i++) {
      statements.add(
          new Workload.Calls(
              statement(random, tables.get(random.nextInt(tableCount))),
              random.nextInt(10) == 0,
              1L << random.nextInt(10)));
    }
    return new Workload(tables, statements, 0);
  }

  /** Its foreign keys may form cycles, and it may have a locality already. */
  private static TableFacts table(Random random, int oid, int tableCount) {
    List<Choice> options = new ArrayList<>(List.of(Choice.ONE_HOME, Choice.GLOBAL, Choice.BY_ROW));
    List<ForeignKey> keys = new ArrayList<>();
    for (int column = NAME + 1; column <= NAME + 2; column++) {
      int parent = 1 + random.nextInt(random.nextInt(5) == 0 ? tableCount : oid);
      if (parent != oid) {
        keys.add(
            new ForeignKey("key" + column, oid, List.of(column), parent, random.nextBoolean()));
        options.add(Choice.homeOf(column, parent));
      }
    }
    List<Unique> uniques =
        new ArrayList<>(List.of(new Unique("id", List.of(ID), Start.OWN_ID, false)));
    if (random.nextInt(4) == 0) {
      uniques.add(new Unique("name", List.of(NAME), Start.OTHER, false));
    }
    Choice guess = options.get(random.nextInt(3));
    return new TableFacts(
        oid, guess, random.nextInt(10) == 0 ? List.of(guess) : options, keys, uniques);
  }

  private static Footprint statement(Random random, TableFacts table) {
    int oid = table.oid();
    List<Read> reads = List.of(read(oid, Map.of(1 + random.nextInt(4), Footprint.GIVEN)));
    if (!table.keys().isEmpty() && random.nextBoolean()) {
      ForeignKey key = table.keys().get(random.nextInt(table.keys().size()));
      int column = key.columns().get(0);
      reads =
          List.of(
              read(oid, Map.of(ID, Footprint.GIVEN, column, 1)), read(key.parent(), Map.of(ID, 1)));
    }
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          new Footprint(List.of(), List.of(new Write(oid, Verb.INSERT, Set.of(1, 2, 3, 4))));
      case 3 -> new Footprint(reads, List.of(new Write(oid, Verb.UPDATE, Set.of())));
      case 4 -> new Footprint(reads, List.of(new Write(oid, Verb.DELETE, Set.of())));
      default -> new Footprint(reads, List.of());
    };
  }

  private static Read read(int table, Map<Integer, Integer> groups) {
    return new Read(table, groups, /* isByUniqueValue= */ false);
  }
}
