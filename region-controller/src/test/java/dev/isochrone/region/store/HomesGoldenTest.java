package dev.isochrone.region.store;

import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.model.table.TableName;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.Rulings;
import dev.isochrone.region.format.GlobalDirectoryCommandCodec;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.HomeCommand.EndFailover;
import dev.isochrone.region.homes.HomeCommand.FailBack;
import dev.isochrone.region.homes.HomeCommand.FailOver;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.region.homes.HomeRequest;
import dev.isochrone.region.homes.RulingCommand;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The golden files of moved homes; see {@link DirectoryGoldenTest}. */
class HomesGoldenTest {
  private static final TableName ORDERS = TableName.parse("orders");
  private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");
  private static final Bytes TOKEN = hex("00112233445566778899aabbccddeeff");

  @Test
  void commands() throws Exception {
    HomeRequest request = new HomeRequest("r1", 3, TIME);
    ScopePath key =
        new ScopePath(
            new ScopeId(ScopeId.Kind.KEY, TOKEN, Optional.empty()),
            Optional.of(hex("ffeeddccbbaa99887766554433221100")),
            Optional.of(US));

    require("move-home", new MoveHome(request, ORDERS, 7, key, EU, MoveReason.FOLLOWS_USERS));
    require("fail-over", new FailOver(request, US, Optional.of(EU), /* keepsAll= */ false));
    require("end-failover", new EndFailover(US, 4));
    require("fail-back", new FailBack(request, US));
  }

  @Test
  void state() throws Exception {
    SortedMap<Region, Integer> us = new TreeMap<>(Map.of(US, 4));
    ScopeId nl = new ScopeId(ScopeId.Kind.VALUE, TOKEN, Optional.of("NL"));
    MovedScope moved =
        new MovedScope(ORDERS, nl, EU, 4, us, MoveReason.FAILOVER, Optional.of(TIME), List.of(US));
    Optional<HomeChange.Rows> rows = Optional.of(new HomeChange.Rows(ORDERS, nl));
    HomeChange change =
        new HomeChange(3, "r1", TIME, MoveReason.OPERATOR, rows, List.of(EU), List.of(US));

    DirectoryGoldenTest.require(
        "global-state-homes",
        new GlobalStateCodec(),
        GlobalDirectoryState.EMPTY.copy(next -> {
          next.version = 12;
          next.cluster = Optional.of(Places.CLUSTER);
          next.formatLevel = 2;
          next.homes = MovedHomes.of(new HomeVersions(4, us), List.of(moved), List.of(change));
        }));
  }

  @Test
  void cuts() throws Exception {
    Cut cut = Cut.begin(US, 4).withTime(new HlcTimestamp(5));
    HlcTimestamp end = new HlcTimestamp(9);

    require(
        "fail-over-keeping-all",
        new FailOver(new HomeRequest("r1", 3, TIME), US, Optional.of(EU), /* keepsAll= */ true));
    require("record-loss", new HomeCommand.RecordLoss(US, new HlcTimestamp(5), end));
    require("advance-cut", new HomeCommand.AdvanceCut(cut, 4, end));
    DirectoryGoldenTest.require(
        "global-state-cuts",
        new GlobalStateCodec(),
        GlobalDirectoryState.EMPTY.copy(next -> {
          next.version = 12;
          next.cluster = Optional.of(Places.CLUSTER);
          next.formatLevel = 3;
          next.homes =
              MovedHomes.NONE.with(new HomeVersions(4, new TreeMap<>()).with(cut.withEnd(end)));
        }));
  }

  @Test
  void standbys_matchGoldenFiles() throws Exception {
    var choices = new TreeMap<>(Map.of(EU, new StandbyChoice(Set.of(), Set.of(US), 4)));

    require("choose-standbys", new HomeCommand.ChooseStandbys(12, choices));
    DirectoryGoldenTest.require(
        "global-state-standbys",
        new GlobalStateCodec(),
        GlobalDirectoryState.EMPTY.copy(next -> {
          next.version = 12;
          next.cluster = Optional.of(Places.CLUSTER);
          next.formatLevel = 4;
          next.homes =
              MovedHomes.NONE.with(new HomeVersions(4, new TreeMap<>()).withStandbys(choices));
        }));
  }

  @Test
  void returningRegion_matchesGoldenFiles() throws Exception {
    var versions = new HomeVersions(5, new TreeMap<>(Map.of(EU, 4)));

    require("count-region", new HomeCommand.CountRegion(EU, 4, /* counts= */ true));
    DirectoryGoldenTest.require(
        "global-state-returning",
        new GlobalStateCodec(),
        GlobalDirectoryState.EMPTY.copy(next -> {
          next.version = 12;
          next.cluster = Optional.of(Places.CLUSTER);
          next.formatLevel = 5;
          next.homes = MovedHomes.NONE.with(versions.withReturning(new TreeSet<>(Set.of(EU))));
        }));
  }

  @Test
  void bars_matchGoldenFiles() throws Exception {
    var choices = new TreeMap<>(Map.of(EU, StandbyChoice.NONE.alsoBarring(US)));

    require("choose-standbys-bars", new HomeCommand.ChooseStandbys(12, choices));
    DirectoryGoldenTest.require(
        "global-state-bars",
        new GlobalStateCodec(),
        GlobalDirectoryState.EMPTY.copy(next -> {
          next.version = 12;
          next.cluster = Optional.of(Places.CLUSTER);
          next.formatLevel = 5;
          next.homes =
              MovedHomes.NONE.with(new HomeVersions(4, new TreeMap<>()).withStandbys(choices));
        }));
  }

  @Test
  void rulings_matchGoldenFiles() throws Exception {
    TransactionId id = new TransactionId(new HlcTimestamp(7), new Origin(2), new NodeId("a"));

    require(
        "propose-ruling",
        new RulingCommand.Propose(new Ruling.Proposal(id, new Ruling(new HlcTimestamp(9)), 3, 4)));
    require("drop-ruling", new RulingCommand.Drop(id));
    DirectoryGoldenTest.require(
        "global-state-rulings",
        new GlobalStateCodec(),
        GlobalDirectoryState.EMPTY.copy(next -> {
          next.version = 12;
          next.cluster = Optional.of(Places.CLUSTER);
          next.formatLevel = 5;
          next.rulings = new Rulings(new TreeMap<>(Map.of(id, Ruling.ABORT)), 3);
        }));
  }

  @Test
  void valuesOfKeys_matchGoldenFile() throws Exception {
    ScopeId key = new ScopeId(ScopeId.Kind.KEY, TOKEN, Optional.empty());
    MovedScope moved =
        new MovedScope(
                ORDERS,
                key,
                EU,
                4,
                new TreeMap<>(),
                MoveReason.FAILOVER,
                Optional.empty(),
                List.of())
            .withValue(Optional.of(hex("ffeeddccbbaa99887766554433221100")));

    DirectoryGoldenTest.require(
        "global-state-key-values",
        new GlobalStateCodec(),
        GlobalDirectoryState.EMPTY.copy(next -> {
          next.version = 12;
          next.cluster = Optional.of(Places.CLUSTER);
          next.formatLevel = 5;
          next.homes =
              MovedHomes.of(new HomeVersions(4, new TreeMap<>()), List.of(moved), List.of());
        }));
  }

  private static void require(String name, GlobalDirectoryCommand command) throws Exception {
    DirectoryGoldenTest.require("global-" + name, new GlobalDirectoryCommandCodec(), command);
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }
}
