package dev.isochrone.region.homes;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.departures.DepartureCommand;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.wire.failover.CutAnswer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Asia is the home of a transactional table. */
class CutStagesTest {
  private static final HlcTimestamp AT = new HlcTimestamp(5);
  private static final HlcTimestamp END = new HlcTimestamp(9);

  private GlobalDirectoryState state = Places.allPlaced();

  @BeforeEach
  void createTable() {
    apply(new GlobalDirectoryCommand.RaiseFormatLevel(FormatLevel.NEWEST));
    TableSpec table = Places.pinned("accounts", ASIA).with(TableAttributes.DEFAULT.transactional());
    apply(new TableCommand.CreateTable("create", table));
  }

  @Test
  void recordLoss_ofSeveralPartitions_addsOneCutThatHidesNothing() {
    apply(new HomeCommand.RecordLoss(ASIA, AT, END));
    apply(new HomeCommand.RecordLoss(ASIA, AT.next(), END.next()));
    assertThat(versions().cuts()).hasSize(1).noneMatch(cut -> cut.isOpen() || cut.hides(AT.next()));

    apply(new HomeCommand.RecordLoss(ASIA, END.next(), END.next()));
    assertThat(versions().cuts()).hasSize(2);
  }

  @Test
  void recordLoss_duringAFailover_waitsForItsCutAndIsRecordedOnce() {
    failOver(ASIA, /* keepsAll= */ false);
    apply(new HomeCommand.RecordLoss(ASIA, AT, END));
    assertThat(versions().hasGap(ASIA)).isFalse();
    advance(AT);
    advance(END);
    assertThat(versions().hasGap(ASIA)).isFalse();

    apply(new HomeCommand.RecordLoss(ASIA, AT, END));
    apply(new HomeCommand.RecordLoss(ASIA, END.next(), END.next()));

    assertThat(versions().hasGap(ASIA)).isTrue();
    assertThat(versions().cuts()).hasSize(2);
  }

  @Test
  void failOver_regionWithoutTransactionalRows_hasNoCut() {
    failOver(US, /* keepsAll= */ false);

    assertThat(versions().cuts()).isEmpty();
  }

  @Test
  void endFailover_waitsForTheCutAndTheReturn_andRaisesTheHomeVersion() {
    failOver(ASIA, /* keepsAll= */ false);
    int version = versions().current();
    advance(AT);
    apply(new HomeCommand.EndFailover(ASIA, version));
    assertThat(state.homes().isFailedOver(ASIA)).isTrue();

    advance(END);
    apply(new HomeCommand.EndFailover(ASIA, version));
    assertThat(state.homes().isFailedOver(ASIA)).isTrue();

    apply(new HomeCommand.CountRegion(ASIA, version, /* counts= */ true));
    apply(new HomeCommand.EndFailover(ASIA, version));

    assertThat(state.homes().isFailedOver(ASIA)).isFalse();
    assertThat(versions().current()).isEqualTo(version + 2);
    assertThat(versions().cuts())
        .containsExactly(Cut.begin(ASIA, version).withTime(AT).withEnd(END));
  }

  @Test
  void advance_repeatedOrForOtherHomes_changesNothing() {
    failOver(ASIA, /* keepsAll= */ false);
    Cut begun = open();
    advance(AT);

    apply(new HomeCommand.AdvanceCut(begun, versions().current(), END));
    apply(new HomeCommand.AdvanceCut(open(), versions().current() - 1, END));

    assertThat(open()).isEqualTo(begun.withTime(AT));
  }

  @Test
  void failOver_keepsAllDuringTheCut_replacesItsTime() {
    failOver(ASIA, /* keepsAll= */ false);
    advance(AT);

    failOver(ASIA, /* keepsAll= */ true);

    assertThat(open().at()).contains(HlcTimestamp.MAX);
  }

  @Test
  void forget_needsAFailoverAndEndsAfterItsCut() {
    assertThat(FailoverHeirs.checkFailedOverFirst(state, ASIA)).isPresent();
    failOver(ASIA, /* keepsAll= */ false);
    assertThat(FailoverHeirs.checkFailedOverFirst(state, ASIA)).isEmpty();
    Departure lost =
        new Departure(
            ASIA, state.origin(ASIA).orElseThrow(), Departure.Stage.LOST, HlcTimestamp.MIN);
    apply(new DepartureCommand.BeginDeparture(lost, Optional.empty(), List.of(EU)));
    GlobalDirectoryCommand end = new DepartureCommand.EndDepartures(state.departures().pending());
    assertThat(state.apply(end).refusal()).isPresent();

    advance(AT);
    advance(END);
    apply(end);

    assertThat(state.departures().isRemoved(ASIA)).isTrue();
  }

  @Test
  void times_countOnlyIfTheAnswersCoverAllSlots() {
    Outcome<CutAnswer> lower = Outcome.done(new CutAnswer(List.of(new SlotRange(0, 99)), AT));
    Outcome<CutAnswer> upper =
        Outcome.done(new CutAnswer(List.of(new SlotRange(100, Slot.COUNT - 1)), END));
    Outcome<CutAnswer> child = Outcome.refused(Refusal.of(RefusalCode.NOT_READY, "it is new"));

    assertThat(CutDriver.times(EU, List.of(lower)).toOptional()).isEmpty();
    assertThat(CutDriver.times(EU, List.of(lower, upper, child)).toOptional())
        .contains(List.of(AT, END));
  }

  private void failOver(Region region, boolean keepsAll) {
    HomeRequest request =
        new HomeRequest("r" + state.version(), versions().current(), Instant.EPOCH);
    apply(new HomeCommand.FailOver(request, region, Optional.empty(), keepsAll));
  }

  private void advance(HlcTimestamp time) {
    apply(new HomeCommand.AdvanceCut(open(), versions().current(), time));
  }

  private Cut open() {
    return versions().openCut(ASIA).orElseThrow();
  }

  private HomeVersions versions() {
    return state.homes().versions();
  }

  private void apply(GlobalDirectoryCommand command) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).isEmpty();
    state = result.state();
  }
}
