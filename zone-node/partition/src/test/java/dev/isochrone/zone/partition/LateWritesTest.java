package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.document;
import static dev.isochrone.zone.partition.FailoverHarness.FAILED_OVER;
import static dev.isochrone.zone.partition.FailoverHarness.HEIR;
import static dev.isochrone.zone.partition.FailoverHarness.OLD;
import static dev.isochrone.zone.partition.FailoverHarness.THIRD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.ConflictRecord.State;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.zone.partition.FailoverHarness.Member;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.RowCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LateWritesTest {
  private final FailoverHarness regions = new FailoverHarness();
  private final Member old = regions.old;
  private final Member heir = regions.heir;
  private final Member third = regions.third;

  @AfterEach
  void close() {
    regions.close();
  }

  @Test
  void classify_noFailover_keepsThePlainCommand() throws RefusedException {
    old.put(0, document(1));
    heir.follow(FailoverHarness.moved(HEIR, 3, Map.of(OLD, 3), Map.of()));

    assertThat(heir.classify(old, 1_000).orThrow().late()).isEqualTo(LateChanges.NONE);
  }

  @Test
  void receive_senderUnawareOfItsFailover_isRefused() {
    old.put(0, document(1));
    heir.follow(FAILED_OVER);

    assertThat(refusal(heir.receive(old)).message()).contains("was failed over");
    assertThat(heir.cursor(old)).isZero();
  }

  @Test
  void receive_heirHasWrittenTheRow_keepsItsVersion() {
    Version late = old.put(0, document(1));
    heir.follow(FAILED_OVER);
    Version own = heir.put(0, document(2));

    regions.converge(FAILED_OVER);

    assertThat(old.row(0).orElseThrow().version()).isEqualTo(own);
    assertThat(old.losers()).containsExactly(late);
    assertThat(old.conflicts().get(0).winner()).isEqualTo(own);
  }

  @Test
  void receive_writeInTheSameEntry_getsAnotherTimestamp() throws RefusedException {
    old.put(0, document(1));
    old.follow(FAILED_OVER);
    heir.follow(FAILED_OVER);
    HlcTimestamp closed = heir.metadata().time().closed();

    heir.apply(
        heir.classify(old, 1_000).orThrow(),
        heir.write(0, Optional.of(document(2)), Condition.Absent.ABSENT));

    assertThat(heir.document(0)).contains(document(2));
    assertThat(heir.conflicts().get(0).winner().stamp().at()).isGreaterThan(closed);
  }

  @Test
  void receive_relayOfLostRegion_recordsOnlyWhatTheHeirLacked() {
    old.put(0, document(1));
    heir.receive(old);
    Version late = old.put(1, document(2));
    third.receive(old);
    heir.follow(FAILED_OVER);
    heir.put(0, document(3));
    third.follow(FAILED_OVER);

    relayOld();
    heir.receive(third);
    third.receive(heir);

    assertThat(third.losers()).containsExactly(late);
    assertThat(third.document(1)).isEmpty();
    assertThat(third.metadata().digest()).isEqualTo(heir.metadata().digest());
  }

  @Test
  void receive_heirHadLaterVersionFromRelay_recordsNothing() {
    old.put(0, document(1));
    old.put(0, document(2));
    third.receive(old);
    relayOld();
    heir.receive(third);
    heir.follow(FAILED_OVER);
    old.follow(FAILED_OVER);

    heir.receive(old);

    assertThat(heir.cursor(old)).isEqualTo(2);
    assertThat(heir.conflicts()).isEmpty();
  }

  @Test
  void receive_rowStillWaitsForAnotherFormerHome_appliesTheChange() {
    Directory toOld = FailoverHarness.moved(OLD, 4, Map.of(THIRD, 4), Map.of());
    Directory failed = FailoverHarness.moved(HEIR, 5, Map.of(THIRD, 4, OLD, 5), Map.of(OLD, 5));
    old.follow(toOld);
    old.put(0, document(1));
    old.follow(failed);
    heir.follow(failed);

    heir.receive(old);

    assertThat(heir.isServing()).isFalse();
    assertThat(heir.document(0)).contains(document(1));
    assertThat(heir.conflicts()).isEmpty();
  }

  @Test
  void receive_heirIsNewAndLacksItsFirstCopy_servesOnlyAfterApplyingIt() {
    Directory moved = FailoverHarness.moved(THIRD, 3, Map.of(OLD, 3), Map.of(OLD, 3));
    Directory failed =
        new Directory(
            1,
            moved.cluster(),
            moved.regions(),
            moved.tables(),
            moved.domains(),
            moved.overrides(),
            moved.lastTableId(),
            List.of(),
            Set.of(THIRD),
            CopyPlan.NONE);
    old.put(0, document(1));
    old.follow(failed);
    third.follow(failed);
    Home home = new Home(THIRD, 1, 3, new TreeMap<>(Map.of(OLD, 3)));
    Ownership before = new Ownership(THIRD, failed, third.metadata());

    third.receive(old);

    assertThat(third.document(0)).contains(document(1));
    assertThat(third.conflicts()).isEmpty();
    assertThat(before.check(FailoverHarness.TABLE, home))
        .contains(HomeRefusals.waitingForFirstCopy(OLD));
    assertThat(before.writers(home)).containsExactly(THIRD, OLD);
    Ownership after = new Ownership(THIRD, failed, third.metadata());
    assertThat(after.check(FailoverHarness.TABLE, home)).isEmpty();
    assertThat(after.writers(home)).containsExactly(THIRD);
  }

  @Test
  void receive_smallChangesOfLargeRows_takesSeveralEntries() {
    IntStream.range(0, 7).forEach(row -> old.put(row, Bytes.wrap(new byte[1 << 20])));
    heir.receive(old);
    IntStream.range(0, 7).forEach(row -> old.put(row, document(row)));
    old.follow(FAILED_OVER);
    heir.follow(FAILED_OVER);

    assertThat(refusal(heir.receive(old)).code()).isEqualTo(RefusalCode.OVERLOADED);
    assertThat(heir.conflicts()).hasSize(4);
    assertThat(heir.receive(old)).isInstanceOf(ApplyResult.Received.class);
    assertThat(heir.conflicts()).hasSize(7);
    assertThat(heir.metadata().outbox().last()).isEqualTo(14);
  }

  @Test
  void copy_rowOfAnotherRegion_carriesItsRecords() {
    old.put(0, document(1));
    regions.converge(FAILED_OVER);

    third.copyTo(old, 1);

    assertThat(third.store.outbox().slice(0, 1_000, /* withCopies= */ true).changes())
        .endsWith(Change.conflictCopy(2, heir.conflicts().get(0)));
  }

  @Test
  void replay_inOrderOfWriting_restoresTheLastWriteOnce() {
    old.put(0, document(1));
    old.put(0, document(2));
    regions.converge(FAILED_OVER);

    settle(0, Settlement.REPLAY);
    settle(1, Settlement.REPLAY);
    Optional<RowVersion> replayed = heir.row(0);
    assertThat(settle(1, Settlement.OVERWRITE)).isEqualTo(ApplyResult.Acknowledged.NOTED);
    regions.converge(FAILED_OVER);

    assertThat(third.row(0)).isEqualTo(replayed);
    assertThat(third.document(0)).contains(document(2));
    assertThat(third.conflicts()).extracting(ConflictRecord::state).containsOnly(State.REPLAYED);
  }

  @Test
  void replay_afterLaterWriteWasReplayed_isRefused() {
    old.put(0, document(1));
    old.put(0, document(2));
    regions.converge(FAILED_OVER);
    settle(1, Settlement.REPLAY);

    assertThat(refusal(settle(0, Settlement.REPLAY)).code())
        .isEqualTo(RefusalCode.CONDITION_FAILED);
  }

  @Test
  void replay_rowChangedSinceFailover_needsOverwrite() {
    old.put(0, document(1));
    heir.follow(FAILED_OVER);
    heir.put(0, document(2));
    regions.converge(FAILED_OVER);

    assertThat(refusal(settle(0, Settlement.REPLAY)).message()).contains("has changed");
    assertThat(heir.document(0)).contains(document(2));
    settle(0, Settlement.OVERWRITE);
    assertThat(heir.document(0)).contains(document(1));
  }

  @Test
  void replay_afterDrop_isRefused() {
    old.put(0, document(1));
    regions.converge(FAILED_OVER);

    settle(0, Settlement.DROP);
    regions.converge(FAILED_OVER);

    assertThat(old.conflicts().get(0).state()).isEqualTo(State.DROPPED);
    assertThat(refusal(settle(0, Settlement.OVERWRITE)).message()).contains("was dropped");
    assertThat(heir.document(0)).isEmpty();
  }

  @Test
  void replay_rowMovedAwayMeanwhile_isRefused() {
    old.put(0, document(1));
    regions.converge(FAILED_OVER);

    heir.apply(new OwnershipCommand.FreezeHomes(4, /* hasFailovers= */ false, 0, List.of()));

    assertThat(refusal(settle(0, Settlement.REPLAY)).code()).isEqualTo(RefusalCode.HOME_MOVING);
  }

  private void relayOld() {
    third.apply(
        new OwnershipCommand.Depart(
            new Departure(OLD, old.origin, Departure.Stage.LOST, HlcTimestamp.MIN)));
    third.apply(new OwnershipCommand.Relay(1, Member.step(2)));
  }

  private ApplyResult settle(int conflict, Settlement settlement) {
    return heir.apply(
        new RowCommand.Settle(heir.conflicts().get(conflict).id(), settlement, heir.routedBy()));
  }

  private static Refusal refusal(ApplyResult result) {
    assertThat(result).isInstanceOf(ApplyResult.Refused.class);
    return ((ApplyResult.Refused) result).refusal();
  }
}
