package dev.isochrone.region.load;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.FollowUsers.Mode;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.region.homes.HomeRequest;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.home.ScopePaths;
import dev.isochrone.wire.traffic.Candidates;
import dev.isochrone.wire.traffic.Candidates.Verdict;
import dev.isochrone.wire.traffic.NodeWriters;
import dev.isochrone.wire.traffic.NodeWriters.Writes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Plays rounds of one second against a real directory. Rows have their first home in the US. */
class FollowPolicyTest {
  private static final TableName USERS = TableName.parse("users");
  private static final NodeId NODE = new NodeId("a");
  private static final NodeId QUIET_NODE = new NodeId("b");
  private static final int PERIOD = 20;
  private static final int COOL_DOWN = 60;
  private static final FollowUsers SETTINGS =
      FollowUsers.OFF
          .with(Mode.ON)
          .with(FollowUsers.Unit.PARTITION_KEY)
          .withPeriod(Duration.ofSeconds(PERIOD))
          .withCoolDown(Duration.ofSeconds(COOL_DOWN))
          .withMovesPerHourMax(360);

  private final FollowPolicy policy = new FollowPolicy();
  private final WriterRounds rounds = new WriterRounds(policy);
  private final List<Moved> moves = new ArrayList<>();
  private GlobalDirectoryState state =
      Places.allPlaced().apply(new GlobalDirectoryCommand.RaiseFormatLevel(2)).state();
  private Directory directory = state.directory();
  private Candidates candidates = Candidates.paused("");
  private int second;

  private record Moved(int second, ScopePath path, Region to) {}

  @Test
  void decide_anotherRegionWrites_movesOnceAfterAWholePeriod() {
    create(placement(SETTINGS));

    play(100, () -> List.of(writes(1, EU, 9), writes(1, US, 2), writes(2, US, 50)));

    assertThat(moves).extracting(Moved::to).containsExactly(EU);
    assertThat(moves.get(0).second()).isBetween(PERIOD, PERIOD * 3 / 2);
    assertThat(home(1).region()).isEqualTo(EU);
    assertThat(home(2).region()).isEqualTo(US);
  }

  @Test
  void decide_noClearMajorityOrFewWrites_movesNothing() {
    create(placement(SETTINGS));

    play(
        100,
        () ->
            List.of(
                writes(1, EU, 79),
                writes(1, US, 21),
                writes(2, EU, 50),
                writes(2, ASIA, 50),
                writes(3, EU, 50),
                new Writes(rows(3), Optional.empty(), 50, 50),
                new Writes(rows(4), Optional.of(EU), /* observed= */ 4, /* estimated= */ 4_000)));

    assertThat(moves).isEmpty();
    assertThat(reasons()).containsExactly("fewer than 100 writes");
  }

  @Test
  void decide_dryRun_namesTheMove_andMakesItOnceSwitchedOn() throws Exception {
    create(placement(SETTINGS.with(Mode.DRY_RUN)));
    play(40, () -> List.of(writes(1, EU, 10)));
    assertThat(moves).isEmpty();
    assertThat(candidates.candidates())
        .singleElement()
        .matches(it -> it.verdict() == Verdict.WOULD_MOVE && it.to().equals(EU))
        .matches(it -> it.writes() == 10 * PERIOD && it.percent() == 100);

    apply(new TableCommand.SetPlacement(USERS, table().id(), placement(SETTINGS)));
    play(1, () -> List.of(writes(1, EU, 10)));

    assertThat(moves).hasSize(1);
    assertThat(new GlobalStateCodec().decode(new GlobalStateCodec().encode(state)))
        .isEqualTo(state);
  }

  @Test
  void decide_afterAnOperatorsMove_waitsForTheCoolDown() {
    create(placement(SETTINGS));
    play(PERIOD, () -> List.of(writes(1, EU, 10)));

    apply(command(path(HomeScope.region(US)), ASIA, state.homes().versions().current()));
    play(COOL_DOWN - 1, () -> List.of(writes(1, EU, 10)));
    assertThat(moves).isEmpty();
    assertThat(reasons()).singleElement().asString().contains("cool-down");

    play(2, () -> List.of(writes(1, EU, 10)));
    assertThat(moves).hasSize(1);
  }

  @Test
  void decide_manyRowsAreDue_movesTheBusiestFirst_atTheAllowedRate() {
    create(placement(SETTINGS));

    play(80, () -> IntStream.of(1, 2, 3).mapToObj(id -> writes(id, EU, 10 * id)).toList());

    assertThat(moves)
        .extracting(Moved::path)
        .containsExactly(rows(3).path(), rows(2).path(), rows(1).path());
    assertThat(moves.get(1).second() - moves.get(0).second()).isBetween(10, 11);
    assertThat(moves.get(2).second() - moves.get(1).second()).isBetween(10, 11);
  }

  @Test
  void decide_writersOutsideOfTheDomain_areRefused_andHoldUpNoOthers() {
    DomainName west = new DomainName("west");
    apply(new TableCommand.CreateDomain(new ResidencyDomain(west, new TreeSet<>(List.of(EU, US)))));
    create(placement(SETTINGS).withResidency(west));

    play(
        35,
        () ->
            IntStream.range(0, 50)
                .mapToObj(id -> id == 0 ? writes(id, EU, 10) : writes(id, ASIA, 20))
                .toList());

    assertThat(moves).extracting(Moved::to).containsExactly(EU);
    assertThat(reasons()).hasSize(49).allMatch(reason -> reason.contains("residency domain"));
  }

  @Test
  void decide_tenants_keepTheRateAndTheirCoolDown() {
    create(placement(SETTINGS));

    play(40, () -> List.of(ofTenant(1, US, EU), ofTenant(2, US, EU)));
    play(60, () -> List.of(ofTenant(1, EU, ASIA)));

    assertThat(moves).extracting(Moved::to).containsExactly(EU, EU, ASIA);
    assertThat(moves)
        .extracting(move -> move.second() - moves.get(0).second())
        .containsExactly(0, 10, COOL_DOWN);
  }

  private Writes ofTenant(int id, Region home, Region user) {
    var tenant = new NodeWriters.Rows(table().id(), rows(id).path(), home, 0, /* isTenant= */ true);
    return new Writes(tenant, Optional.of(user), 20 - id, 20 - id);
  }

  @Test
  void decide_duringAFailover_movesNothing() {
    create(placement(SETTINGS.withCoolDown(Duration.ZERO)));
    apply(new HomeCommand.FailOver(request(0), ASIA, Optional.of(EU), /* keepsAll= */ false));

    play(60, () -> List.of(writes(1, EU, 10)));

    assertThat(moves).isEmpty();
    assertThat(candidates.paused()).contains("region ap-south is failed over");
  }

  @Test
  void decide_silentOrLaggingNodeOrOldAnswers_movesNothing_andAGapBeginsThePeriodAgain() {
    create(placement(SETTINGS.with(Mode.DRY_RUN)));
    play(40, () -> List.of(writes(1, EU, 10)));
    apply(new TableCommand.SetPlacement(USERS, table().id(), placement(SETTINGS)));
    Map<NodeId, Long> since = rounds.since();
    NodeWriters report =
        new NodeWriters(999, true, List.of(writes(1, EU, 10)), /* isLagging= */ false);
    NodeWriters nothing = new NodeWriters(999, true, List.of(), /* isLagging= */ false);

    round(Map.of(NODE, report), 0);
    assertThat(candidates.paused()).contains("the nodes [b] don't report their writes");
    round(Map.of(NODE, report, QUIET_NODE, nothing), 6);
    assertThat(rounds.since()).isEqualTo(since);
    round(Map.of(NODE, report, QUIET_NODE, nothing.lagging()), 0);
    assertThat(candidates.paused().orElseThrow()).contains("[b] get the changes of other regions");
    round(
        Map.of(
            NODE,
            report,
            QUIET_NODE,
            new NodeWriters(999, false, List.of(), /* isLagging= */ false)),
        0);
    play(PERIOD, () -> List.of(writes(1, EU, 10)));
    assertThat(moves).isEmpty();

    play(PERIOD, () -> List.of(writes(1, EU, 10)));
    assertThat(moves).hasSize(1);
  }

  @ForSeeds(25)
  void decide_evenTraffic_neverMoves(long seed) {
    Random random = new Random(seed);
    create(placement(SETTINGS));
    int perSecond = 1 + random.nextInt(20);

    play(
        300,
        () -> {
          int fromEurope = (int) random.ints(perSecond, 0, 2).filter(side -> side == 1).count();
          return List.of(writes(1, EU, fromEurope), writes(1, US, perSecond - fromEurope));
        });

    assertThat(moves).isEmpty();
  }

  @ForSeeds(25)
  void decide_writersAlternateWithinAPeriod_neverMoves(long seed) {
    Random random = new Random(seed);
    create(placement(SETTINGS.withCoolDown(Duration.ZERO)));

    for (int turn = 0; second < 300; turn++) {
      Region writer = turn % 2 == 0 ? EU : random.nextBoolean() ? US : ASIA;
      // A turn of a second or two could be a minority of its quarter.
      play(3 + random.nextInt(PERIOD - 4), () -> List.of(writes(1, writer, 50)));
    }

    assertThat(moves).isEmpty();
  }

  /** The model: the log of all writes. */
  @ForSeeds(25)
  void decide_anyTraffic_eachMoveHadItsMajority_andKeepsItsDistance(long seed) {
    Random random = new Random(seed);
    create(placement(SETTINGS));
    List<Region> writers = new ArrayList<>();

    while (second < 400) {
      Region writer = List.of(EU, US, ASIA).get(random.nextInt(3));
      int seconds = 1 + random.nextInt(4 * PERIOD);
      play(seconds, () -> List.of(writes(1, writer, 10)));
      IntStream.range(0, seconds).forEach(i -> writers.add(writer));
    }
    play(COOL_DOWN + 2 * PERIOD, () -> List.of(writes(1, EU, 10)));
    IntStream.range(writers.size(), second).forEach(i -> writers.add(EU));

    int last = -COOL_DOWN;
    for (Moved move : moves) {
      assertThat(writers.subList(move.second() - PERIOD, move.second()))
          .filteredOn(move.to()::equals)
          .hasSizeGreaterThanOrEqualTo(PERIOD * 3 / 4);
      assertThat(move.second() - last).isGreaterThanOrEqualTo(COOL_DOWN);
      last = move.second();
    }
    assertThat(home(1).region()).isEqualTo(EU);
  }

  @Test
  void add_moreRowsThanTheLimit_countsNoMore() {
    create(placement(SETTINGS));
    Majorities majorities = new Majorities(SETTINGS, 0);
    List<Writes> writes = IntStream.range(0, 30).mapToObj(id -> writes(id, EU, 10)).toList();

    for (int quarter = 1; quarter <= 4; quarter++) {
      majorities.add(writes, Duration.ofSeconds(5L * quarter).toNanos(), /* talliesMax= */ 10);
    }

    assertThat(majorities.list()).hasSize(10);
  }

  private void play(int seconds, Supplier<List<Writes>> writes) {
    for (int i = 0; i < seconds; i++) {
      round(
          Map.of(
              NODE, new NodeWriters(second, true, writes.get(), /* isLagging= */ false),
              QUIET_NODE, new NodeWriters(second, true, List.of(), /* isLagging= */ false)),
          0);
    }
  }

  private void round(Map<NodeId, NodeWriters> answers, int ageSeconds) {
    long now = Duration.ofSeconds(++second).toNanos();
    long asked = now - Duration.ofSeconds(ageSeconds).toNanos();
    FollowPolicy.Decision decision =
        rounds.decide(
            directory,
            new WriterRounds.Round(List.of(NODE, QUIET_NODE), asked, answers),
            now,
            move -> state.apply(command(move)).refusal());
    candidates = decision.candidates();
    decision
        .move()
        .ifPresent(move -> {
          if (!move.rows().isTenant()) {
            apply(command(move));
          }
          policy.onProposed(move, now);
          moves.add(new Moved(second, move.rows().path(), move.to()));
        });
  }

  private List<String> reasons() {
    return candidates.candidates().stream().map(Candidates.Candidate::reason).toList();
  }

  private Writes writes(int id, Region caller, int count) {
    return new Writes(rows(id), Optional.of(caller), count, count);
  }

  private NodeWriters.Rows rows(int id) {
    Home home = home(id);
    return new NodeWriters.Rows(
        table().id(),
        path(HomeScope.key(key(id))),
        home.region(),
        home.epoch(),
        /* isTenant= */ false);
  }

  private Home home(int id) {
    return valueOf(Placement.place(directory, table(), key(id))).home();
  }

  private ScopePath path(HomeScope scope) {
    return valueOf(ScopePaths.of(directory, table(), scope));
  }

  private MoveHome command(FollowPolicy.Move move) {
    return command(move.rows().path(), move.to(), move.rows().epoch());
  }

  private MoveHome command(ScopePath path, Region to, int known) {
    return new MoveHome(request(known), USERS, table().id(), path, to, MoveReason.FOLLOWS_USERS);
  }

  private HomeRequest request(int known) {
    return new HomeRequest("request-" + state.version(), known, Instant.EPOCH);
  }

  private TableSpec table() {
    return directory.table(USERS).orElseThrow();
  }

  private void create(TableSpec.Placement placement) {
    List<KeyColumn> key =
        List.of(new KeyColumn("region", KeyType.STRING), new KeyColumn("id", KeyType.INT64));
    apply(
        new TableCommand.CreateTable(
            "create",
            new TableSpec(1, USERS, key, 2, List.of(), placement, TableSpec.Versions.FIRST)));
  }

  private void apply(GlobalDirectoryCommand command) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).isEmpty();
    state = result.state();
    directory = state.directory();
  }

  private static TableSpec.Placement placement(FollowUsers settings) {
    return new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW, new HomeRule.ByRegionColumn("region"), Partitioning.HASH)
        .with(settings);
  }

  private static Key key(int id) {
    return Key.of(new KeyPart.Text(US.name()), new KeyPart.Int64(id));
  }

  private static <T> T valueOf(Outcome<T> outcome) {
    return ((Outcome.Done<T>) outcome).value();
  }
}
