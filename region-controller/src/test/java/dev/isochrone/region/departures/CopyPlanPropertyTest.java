package dev.isochrone.region.departures;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.Recipients;
import dev.isochrone.placement.Residency;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.Succession;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.ReconcileSteps;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.HomeRequest;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.home.ScopePaths;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Homes move, and regions join, leave and are lost at random, also several at once. A map for each
 * region stands for its rows; the directory and {@link Recipients} are the product's.
 */
@Tag("ci")
class CopyPlanPropertyTest {
  private static final int FIRST_REGIONS = 5;
  private static final DomainName DOMAIN = new DomainName("most");

  private record Row(int table, String key, StoredKey stored) {}

  private final List<Row> rows = new ArrayList<>();
  private final Map<Region, Map<Row, Integer>> stores = new TreeMap<>();

  /** The newest version of each row that a region still has. */
  private final Map<Row, Integer> newest = new HashMap<>();

  private RandomGenerator random = new SplittableRandom(0);
  private GlobalDirectoryState state = GlobalDirectoryState.EMPTY;
  private Directory directory = Places.allPlaced().directory();
  private int regions;
  private int version;

  @ForSeeds(100)
  void holds_regionsChange_isTrueExactlyWhereRowsAre(long seed) throws Exception {
    random = new SplittableRandom(seed);
    List<RegionSpec> first = Stream.generate(this::nextRegion).limit(FIRST_REGIONS).toList();
    state = state.apply(new GlobalDirectoryCommand.RaiseFormatLevel(2)).state();
    apply(new GlobalDirectoryCommand.Init(Places.CLUSTER, first));
    first.forEach(spec -> publish(spec.region()));
    apply(
        new TableCommand.CreateDomain(
            new ResidencyDomain(DOMAIN, new TreeSet<>(staying().subList(1, FIRST_REGIONS)))));
    for (int i = 0; i < 3; i++) {
      createTable();
    }
    for (int step = 0; step < 4; step++) {
      write();
      moveHomes();
      if (random.nextInt(3) == 0) {
        join();
      } else {
        depart();
      }
      check();
    }
  }

  /** The directory refuses most moves. The last write of the old home is sent after the move. */
  private void moveHomes() throws RefusedException {
    for (int i = 0; i < 20; i++) {
      Row row = any(rows);
      TableSpec table = table(row);
      Region from = home(row);
      HomeScope scope =
          random.nextBoolean() ? HomeScope.key(row.key()) : HomeScope.region(any(staying()));
      HomeRequest request = new HomeRequest("r" + ++version, Integer.MAX_VALUE, Instant.EPOCH);
      ScopePath path = ScopePaths.of(directory, table, scope).orThrow();
      GlobalDirectoryCommand move =
          new HomeCommand.MoveHome(
              request, table.name(), table.id(), path, any(staying()), MoveReason.OPERATOR);
      if (state.apply(move).refusal().isEmpty()) {
        store(from).put(row, version);
        newest.put(row, version);
        apply(move);
        send(from, row, stores.keySet());
      }
    }
  }

  private void join() throws RefusedException {
    RegionSpec spec = nextRegion();
    apply(new GlobalDirectoryCommand.AddRegion(spec));
    createTable();
    write();
    Directory early =
        DirectoryView.of(state, Places.placed(state, spec.region())).orThrow().directory();
    publish(spec.region());
    for (Row row : rows) {
      send(home(row), row, List.of(spec.region()));
      assertThat(early.holds(table(row), home(row), spec.region()))
          .as("the new region's own first view")
          .isEqualTo(directory.holds(table(row), home(row), spec.region()));
    }
  }

  /** Plans change while rows are handed over. Only the last pass is complete. */
  private void depart() {
    for (int i = random.nextInt(3); i >= 0; i--) {
      Region region = any(List.copyOf(stores.keySet()));
      Origin origin = state.origin(region).orElseThrow();
      boolean isLost = random.nextBoolean();
      Departure departure =
          isLost
              ? new Departure(region, origin, Departure.Stage.LOST, HlcTimestamp.MIN)
              : Departure.leaving(region, origin);
      Optional<Region> heir = Optional.of(any(staying())).filter(_ -> random.nextBoolean());
      GlobalDirectoryCommand begin =
          new DepartureCommand.BeginDeparture(departure, heir, List.copyOf(stores.keySet()));
      Optional<Refusal> refusal = state.apply(begin).refusal();
      if (refusal.isPresent()) {
        assertThat(refusal.get().message())
            .containsPattern("last region|no region left|heir can't change|can't take over");
        continue;
      }
      apply(begin);
      if (isLost) {
        stores.remove(region);
        newest.clear();
        stores
            .values()
            .forEach(store -> store.forEach((row, at) -> newest.merge(row, at, Math::max)));
      }
      handOver(/* percent= */ 50);
      write();
      checkStayingHomes();
    }
    handOver(/* percent= */ 100);
    write();
    apply(new DepartureCommand.EndDepartures(state.departures().pending()));
    stores.keySet().retainAll(directory.regions().keySet());
  }

  private void handOver(int percent) {
    for (Row row : rows) {
      for (Region sender : stores.keySet()) {
        if (random.nextInt(100) < percent
            && Recipients.handsOver(directory, table(row), home(row), sender)) {
          send(sender, row, stores.keySet());
        }
      }
    }
  }

  private void write() {
    for (Row row : rows) {
      Region home = home(row);
      if (random.nextInt(3) == 0 && directory.departure(home).isEmpty()) {
        store(home).put(row, ++version);
        newest.put(row, version);
        send(home, row, stores.keySet());
      }
    }
  }

  private void send(Region sender, Row row, Collection<Region> peers) {
    Integer stored = store(sender).get(row);
    Residency rules = Residency.of(() -> directory, sender);
    for (Region peer : peers) {
      Residency.Permission permission = rules.of(row.table(), peer).permission();
      if (stored != null
          && (permission == Residency.Permission.MAY_HOLD
              || (permission == Residency.Permission.SOME_ROWS
                  && rules.isRecipient(row.stored(), peer)))) {
        store(peer).merge(row, stored, Math::max);
      }
    }
  }

  private void checkStayingHomes() {
    for (Row row : rows) {
      for (Region region : staying()) {
        if (directory.holds(table(row), home(row), region)) {
          assertThat(store(region).get(row)).isEqualTo(newest.get(row));
        }
      }
    }
  }

  private void check() throws RefusedException, FormatException {
    for (Row row : rows) {
      TableSpec table = table(row);
      List<Region> holders =
          staying().stream().filter(region -> directory.holds(table, home(row), region)).toList();
      long candidates =
          staying().stream().filter(region -> directory.mayHold(table, region)).count();
      assertThat(holders)
          .hasSizeGreaterThanOrEqualTo(
              (int) Math.min(candidates, table.placement().copies().elsewhere() + 1L));
      for (Region region : staying()) {
        assertThat(store(region).get(row))
            .as("%s in %s", row, region)
            .isEqualTo(holders.contains(region) ? newest.get(row) : null);
      }
    }
    for (Departure removed : directory.departures()) {
      assertThat(
              Residency.of(() -> directory, any(staying()))
                  .of(any(rows).table(), removed.region())
                  .permission())
          .as("the last link to a removed region")
          .isEqualTo(Residency.Permission.UNKNOWN_TABLE);
    }
    GlobalStateCodec codec = new GlobalStateCodec();
    assertThat(codec.decode(codec.encode(state))).isEqualTo(state);
    assertThat(DirectoryWire.fromProto(DirectoryWire.toProto(directory)).orThrow().copyPlan())
        .isEqualTo(state.copyPlan());
  }

  private void createTable() throws RefusedException {
    ResidencyDomain domain = random.nextInt(4) == 0 ? state.domains().get(DOMAIN) : null;
    List<Region> homes = domain == null ? staying() : List.copyOf(domain.regions());
    SortedMap<Region, Integer> weights = new TreeMap<>();
    SortedMap<String, Region> byValue = new TreeMap<>();
    for (Region home : homes) {
      weights.put(any(homes), 1);
      byValue.put(home.name(), any(homes));
    }
    HomeRule rule =
        any(
            List.of(
                new HomeRule.ByRegionColumn("region"),
                new HomeRule.ByHash(weights),
                new HomeRule.ByValue("region", byValue),
                new HomeRule.Pinned(any(homes))));
    TableSpec.Placement placement =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            rule,
            Partitioning.HASH,
            Optional.empty(),
            Optional.ofNullable(domain).map(ResidencyDomain::name),
            new Copies(random.nextInt(3)));
    TableName name = TableName.parse("t" + state.tables().size());
    apply(
        new TableCommand.CreateTable(
            name.toString(),
            new TableSpec(
                1,
                name,
                List.of(new KeyColumn("region", KeyType.STRING)),
                1,
                List.of(),
                placement,
                TableSpec.Versions.FIRST)));
    TableSpec table = directory.table(name).orElseThrow();
    for (Region home : homes) {
      rows.add(
          new Row(
              table.id(),
              home.name(),
              Placement.place(directory, table, Key.of(new KeyPart.Text(home.name())))
                  .orThrow()
                  .key()));
    }
  }

  private RegionSpec nextRegion() {
    RegionSpec spec = Places.spec(new Region("r" + regions++), RegionRole.DATA);
    Coordinates place = new Coordinates(0, random.nextInt(170_000_000));
    return new RegionSpec(
        spec.region(), spec.role(), Optional.of(place), spec.topology(), spec.controllers());
  }

  private void publish(Region region) {
    apply(
        ReconcileSteps.next(region, state, Places.placed(state, region))
            .globalCommand()
            .orElseThrow());
    stores.put(region, new HashMap<>());
  }

  private void apply(GlobalDirectoryCommand command) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).isEmpty();
    state = result.state();
    directory = state.directory();
  }

  private List<Region> staying() {
    return stores.keySet().stream()
        .filter(region -> directory.departure(region).isEmpty())
        .toList();
  }

  private Map<Row, Integer> store(Region region) {
    return Objects.requireNonNull(stores.get(region));
  }

  private TableSpec table(Row row) {
    return directory.table(row.table()).orElseThrow();
  }

  private Region home(Row row) {
    return Succession.home(directory, table(row), row.stored()).orElseThrow();
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
