package dev.isochrone.region.homes;

import static dev.isochrone.region.directory.Places.ARBITER;
import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.CLUSTER;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Placement;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.GlobalDirectory;
import dev.isochrone.region.departures.DepartureCommand.BeginDeparture;
import dev.isochrone.region.departures.DepartureCommand.EndDepartures;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryCommand.RaiseFormatLevel;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.format.GlobalDirectoryCommandCodec;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.homes.HomeCommand.EndFailover;
import dev.isochrone.region.homes.HomeCommand.FailBack;
import dev.isochrone.region.homes.HomeCommand.FailOver;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.region.store.Codec;
import dev.isochrone.region.store.Term;
import dev.isochrone.region.tables.TableCommand.CreateTable;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.home.ScopePaths;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A directory of three regions, and commands that move its homes. All keys are (place, x, id). */
public final class HomeFixture {
  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05Z");

  public GlobalDirectoryState state = Places.allPlaced().apply(new RaiseFormatLevel(2)).state();
  private int requests;

  public static TableSpec.Placement placed(HomeRule rule) {
    return new TableSpec.Placement(TableLocality.REGIONAL_BY_ROW, rule, Partitioning.HASH);
  }

  public static TableSpec.Placement byCountry() {
    return placed(
        new HomeRule.ByValue(
            "place", new TreeMap<>(Map.of("NL", US, "US", US, "FR", EU, "IN", ASIA))));
  }

  public static Key key(String place, long x) {
    return Key.of(new KeyPart.Text(place), new KeyPart.Int64(x), new KeyPart.Int64(7));
  }

  public void create(String name, TableSpec.Placement placement) {
    List<KeyColumn> key =
        List.of(
            new KeyColumn("place", KeyType.STRING),
            new KeyColumn("x", KeyType.INT64),
            new KeyColumn("id", KeyType.INT64));
    TableName table = TableName.parse(name);
    apply(
        new CreateTable(
            request().id(),
            new TableSpec(1, table, key, 2, List.of(), placement, TableSpec.Versions.FIRST)));
  }

  public TableSpec table(String name) {
    return state.directory().table(TableName.parse(name)).orElseThrow();
  }

  public Home home(String table, Key key) {
    return valueOf(Placement.place(state.directory(), table(table), key)).home();
  }

  int version() {
    return state.homes().versions().current();
  }

  HomeRequest request() {
    return new HomeRequest("request-" + requests++, version(), TIME);
  }

  public MoveHome move(String name, HomeScope scope, Region to) {
    TableSpec table = table(name);
    ScopePath path = valueOf(ScopePaths.of(state.directory(), table, scope));
    return new MoveHome(request(), table.name(), table.id(), path, to, MoveReason.OPERATOR);
  }

  public FailOver failOver(Region region, Region heir) {
    return new FailOver(request(), region, Optional.of(heir), /* keepsAll= */ false);
  }

  public EndFailover endFailover(Region region) {
    return new EndFailover(region, state.homes().versions().failovers().getOrDefault(region, 0));
  }

  public FailBack failBack(Region region) {
    return new FailBack(request(), region);
  }

  public BeginDeparture lose(Region region, Optional<Region> heir) {
    Origin origin = state.origin(region).orElseThrow();
    return new BeginDeparture(
        new Departure(region, origin, Departure.Stage.LOST, HlcTimestamp.MIN),
        heir,
        List.of(ARBITER));
  }

  public EndDepartures endDepartures() {
    return new EndDepartures(state.departures().pending());
  }

  public void apply(GlobalDirectoryCommand command) {
    assertThat(attempt(command)).isEmpty();
  }

  /** Also checks that the command can be repeated, and that it and the state can be stored. */
  public Optional<Refusal> attempt(GlobalDirectoryCommand command) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    if (result.refusal().isPresent()) {
      assertThat(result.state()).isSameAs(state);
    }
    state = result.state();
    assertThat(state.apply(command).state()).isSameAs(state);
    assertRoundTrip(new GlobalDirectoryCommandCodec(), command);
    assertRoundTrip(new GlobalStateCodec(), state);
    return result.refusal();
  }

  public void assertRefused(GlobalDirectoryCommand command, RefusalCode code, String why) {
    Refusal refusal = attempt(command).orElseThrow();
    assertThat(refusal.message()).contains(why);
    assertThat(refusal.code()).isEqualTo(code);
  }

  private static <T> void assertRoundTrip(Codec<T> codec, T value) {
    try {
      assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  static <T> T valueOf(Outcome<T> outcome) {
    try {
      return outcome.orThrow();
    } catch (RefusedException e) {
      throw new AssertionError(e);
    }
  }

  /** A control plane over this directory. It does not believe that it leads. */
  @SuppressWarnings("NullAway") // Its users don't need the region directory.
  public ControlPlane controlPlane(Stalls stalls) {
    GlobalDirectory global =
        new GlobalDirectory() {
          @Override
          public GlobalDirectoryState state() {
            return state;
          }

          @Override
          public Optional<Term> term() {
            return Optional.empty();
          }

          @Override
          public CompletableFuture<Outcome<GlobalDirectoryState>> propose(
              GlobalDirectoryCommand command, Optional<Term> onlyIn) {
            Optional<Refusal> refusal = attempt(command);
            return completedFuture(
                refusal.isPresent() ? Outcome.refused(refusal.get()) : Outcome.done(state));
          }
        };
    return new ControlPlane(
        new ControlPlane.ControllerIdentity(EU, "test", () -> CLUSTER.id()),
        global,
        null,
        new GlobalStateCodec(),
        stalls,
        () -> 0);
  }
}
