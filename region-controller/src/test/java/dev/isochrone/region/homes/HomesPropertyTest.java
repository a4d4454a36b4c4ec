package dev.isochrone.region.homes;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Placement;
import dev.isochrone.region.departures.DepartureCommand.EndDepartures;
import dev.isochrone.region.departures.HomeSuccession;
import dev.isochrone.region.homes.HomeCommand.FailOver;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

/** Homes move, and regions fail and leave, at random. Checks what that does to each single row. */
@Tag("ci")
class HomesPropertyTest {
  private static final List<Region> REGIONS = List.of(EU, US, ASIA);
  private static final List<String> PLACES = REGIONS.stream().map(Region::name).toList();

  private record Row(String table, String place, int x) {
    Key key() {
      return HomeFixture.key(place, x);
    }
  }

  private final HomeFixture fixture = new HomeFixture();
  private final List<Row> rows = new ArrayList<>();
  private final List<HomeCommand> applied = new ArrayList<>();
  private RandomGenerator random = new SplittableRandom(0);

  @ForSeeds(60)
  void apply_anyChanges_everyRowWaitsForEachRegionThatWasItsHome(long seed) {
    random = new SplittableRandom(seed);
    createTables();
    Map<Row, Home> before = homes();
    for (int step = 0; step < 25; step++) {
      int version = fixture.version();
      if (random.nextInt(8) == 0) {
        remove(before);
      } else {
        change(before);
      }
      Map<Row, Home> after = homes();
      before.forEach((row, home) -> checkStep(home, requireNonNull(after.get(row)), version));
      checkFirstRelease(after);
      before = after;
    }
    // A refused repetition changes nothing either.
    for (HomeCommand command : applied) {
      assertThat(fixture.state.apply(command).state()).isSameAs(fixture.state);
    }
  }

  private void change(Map<Row, Home> before) {
    Region region = any(REGIONS);
    Row row = any(rows);
    HomeCommand command =
        switch (random.nextInt(9)) {
          case 0 ->
              new FailOver(fixture.request(), region, Optional.empty(), /* keepsAll= */ false);
          case 1, 2 -> fixture.endFailover(region);
          case 3 -> fixture.failBack(region);
          case 4, 5 -> fixture.move(row.table(), HomeScope.key(row.key()), region);
          case 6 ->
              fixture.move(
                  any(List.of("value", "column", "range")), HomeScope.value(row.place()), region);
          default -> fixture.move(row.table(), HomeScope.region(any(REGIONS)), region);
        };
    long version = fixture.state.version();
    if (fixture.attempt(command).isPresent()) {
      return;
    } else if (fixture.state.version() > version) {
      applied.add(command);
    }
    if (command instanceof MoveHome move && move.path().scope().kind() == ScopeId.Kind.KEY) {
      homes()
          .forEach((each, home) ->
              assertThat(home.region())
                  .isEqualTo(
                      each.equals(row) ? region : requireNonNull(before.get(each)).region()));
    } else if (command instanceof FailOver) {
      homes()
          .forEach((each, home) -> {
            assertThat(home.region()).isNotEqualTo(region);
            if (!requireNonNull(before.get(each)).region().equals(region)) {
              assertThat(home).isEqualTo(before.get(each));
            }
          });
    }
  }

  private void remove(Map<Row, Home> before) {
    for (int i = random.nextInt(3) == 0 ? 2 : 1; i > 0; i--) {
      Region region = any(List.copyOf(fixture.state.directory().regions().keySet()));
      Optional<Region> heir = Optional.of(any(REGIONS)).filter(_ -> random.nextBoolean());
      var _ = fixture.attempt(fixture.lose(region, heir));
    }
    HomeSuccession preview = HomeSuccession.ofPending(fixture.state);
    EndDepartures end = fixture.endDepartures();
    Map<Row, List<Region>> announced = new HashMap<>();
    for (Row row : rows) {
      announced.put(
          row,
          end.departures().stream()
              .flatMap(each -> preview.newHomes(fixture.table(row.table()), each.region()).stream())
              .toList());
    }
    fixture.apply(end);
    homes()
        .forEach((row, home) -> {
          if (!home.region().equals(requireNonNull(before.get(row)).region())) {
            assertThat(announced.get(row)).as("the preview of %s", row).contains(home.region());
          }
        });
  }

  private void checkStep(Home before, Home after, int earlierVersion) {
    Set<Region> regions = fixture.state.directory().regions().keySet();
    assertThat(regions).contains(after.region()).containsAll(after.former().keySet());
    assertThat(regions).containsAll(fixture.state.homes().versions().failovers().keySet());
    assertThat(fixture.state.homes().isFailedOver(after.region())).isFalse();
    assertThat(after.epoch()).isGreaterThanOrEqualTo(before.epoch());
    SortedMap<Region, Integer> awaited = new TreeMap<>(before.former());
    boolean hasChanged = !after.region().equals(before.region()) || after.epoch() != before.epoch();
    if (hasChanged && regions.contains(before.region())) {
      assertThat(after.epoch()).isEqualTo(fixture.version()).isGreaterThan(earlierVersion);
      awaited.put(before.region(), fixture.version());
    }
    awaited.remove(after.region());
    awaited.keySet().retainAll(regions);
    awaited.forEach((region, version) ->
        assertThat(after.former().getOrDefault(region, 0)).isGreaterThanOrEqualTo(version));
  }

  /** Its clients look only for keys and values. */
  private void checkFirstRelease(Map<Row, Home> homes) {
    HomeOverrides overrides = fixture.state.directory().overrides();
    homes.forEach((row, home) -> {
      if (home.epoch() > 1 && Set.of("value", "column").contains(row.table())) {
        assertThat(overrides.find(fixture.table(row.table()), row.key()))
            .contains(new HomeOverrides.MovedHome(home.region(), home.epoch(), home.former()));
      }
    });
  }

  private Map<Row, Home> homes() {
    Directory directory = fixture.state.directory();
    Map<Row, Home> homes = new HashMap<>();
    for (Row row : rows) {
      TableSpec table = directory.table(TableName.parse(row.table())).orElseThrow();
      homes.put(row, HomeFixture.valueOf(Placement.place(directory, table, row.key())).home());
    }
    return homes;
  }

  private void createTables() {
    SortedMap<String, Region> byValue = new TreeMap<>();
    SortedMap<Region, Integer> weights = new TreeMap<>();
    for (String place : PLACES) {
      byValue.put(place, any(REGIONS));
      weights.put(any(REGIONS), 1);
    }
    Optional<KeyPart> middle = Optional.of(new KeyPart.Text("m"));
    create("value", new HomeRule.ByValue("place", byValue));
    create("column", new HomeRule.ByRegionColumn("place"));
    create("hash", new HomeRule.ByHash(weights));
    create("pinned", new HomeRule.Pinned(any(REGIONS)));
    create(
        "range",
        new HomeRule.ByRange(
            "place",
            List.of(
                new HomeRule.ByRange.Span(Optional.empty(), middle, any(REGIONS)),
                new HomeRule.ByRange.Span(middle, Optional.empty(), any(REGIONS)))));
  }

  private void create(String table, HomeRule rule) {
    fixture.create(table, HomeFixture.placed(rule));
    PLACES.forEach(
        place -> rows.addAll(List.of(new Row(table, place, 1), new Row(table, place, 2))));
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
