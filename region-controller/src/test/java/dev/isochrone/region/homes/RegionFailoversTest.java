package dev.isochrone.region.homes;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.GlobalDirectory;
import dev.isochrone.region.departures.DepartureCommand;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.store.Term;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.failover.FailoverOrder;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.FailoverRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Asia has just renewed a lease of ten seconds. */
class RegionFailoversTest {
  private static final ClusterId CLUSTER = Places.CLUSTER.id();
  private static final GroupId GROUP = new GroupId(new UUID(1, 1));

  private GlobalDirectoryState state = Places.allPlaced();
  private Duration now = Duration.ZERO;
  private RegionFailovers failovers;
  private long term = 1;

  /** How many terms pass between the decision for a failover and its proposal. */
  private int termsBeforeFailover;

  @BeforeEach
  void grantLease() {
    failovers = leader();
    apply(new GlobalDirectoryCommand.RaiseFormatLevel(FormatLevel.NEWEST));
    apply(
        new LeaseCommand.SetLeases(
            new LeasePolicy.Settings(Duration.ofSeconds(10), Duration.ZERO)));
    apply(new LeaseCommand.EnforceLeases(1));
    assertThat(renew()).isInstanceOf(Outcome.Done.class);
  }

  private void loseAsia() {
    Departure lost =
        new Departure(
            ASIA, state.origin(ASIA).orElseThrow(), Departure.Stage.LOST, HlcTimestamp.MIN);
    apply(new DepartureCommand.BeginDeparture(lost, Optional.empty(), List.of(EU)));
  }

  @Test
  void endDepartures_lostRegionHasLease_waitsUntilItHasRunOut() {
    loseAsia();
    now = Duration.ofSeconds(10);
    assertThat(renew()).isInstanceOf(Outcome.Refused.class);
    assertThat(removesAsia()).isFalse();

    now = Duration.ofSeconds(11);
    assertThat(removesAsia()).isTrue();
  }

  @Test
  void endDepartures_newLeader_countsFromItsFirstRound() {
    loseAsia();
    now = Duration.ofSeconds(60);
    failovers = leader();
    assertThat(removesAsia()).isFalse();

    now = Duration.ofSeconds(71);
    assertThat(removesAsia()).isTrue();
  }

  @Test
  void leases_lostRegionHasLease_areNotTurnedOff() {
    loseAsia();
    assertThat(failovers.leases(CLUSTER, Optional.of(LeasePolicy.Settings.OFF)).join())
        .isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void failOver_heirWasFailedOverSinceThePreview_isRefusedUnlessItNamesNoHeirs() {
    FailoverOrder order = preview();
    failOverHeir(order);
    now = Duration.ofSeconds(11);

    assertHeirHasChanged(send(order));
    assertThat(send(FailoverOrder.of(ASIA))).isInstanceOf(Outcome.Done.class);
    assertThat(state.homes().isFailedOver(ASIA)).isTrue();
  }

  @Test
  void failOver_heirChangesWhileTheLeaseRunsOut_isRefusedAndRenewsAgain() {
    FailoverOrder order = preview();
    assertThat(send(order)).isInstanceOf(Outcome.Done.class);
    assertThat(renew()).isInstanceOf(Outcome.Refused.class);
    failOverHeir(order);

    assertHeirHasChanged(send(order));
    assertThat(renew()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void failOver_namedHeirFailsWhileTheLeaseRunsOut_isRefusedAndRenewsAgain() {
    var request = new FailoverRequest(preview(), /* isDryRun= */ false, OptionalInt.empty());
    assertThat(failovers.failOver(CLUSTER, request).join()).isInstanceOf(Outcome.Done.class);
    failOverHeir(request.order());

    assertThat(failovers.failOver(CLUSTER, request).join()).isInstanceOf(Outcome.Refused.class);
    assertThat(renew()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void failOver_heirChangesAfterTheClientHasLeft_doesNotFollow() {
    FailoverOrder order = preview();
    assertThat(send(order)).isInstanceOf(Outcome.Done.class);
    failOverHeir(order);
    now = Duration.ofSeconds(11);

    var _ = failovers.renew(CLUSTER, EU, new NodeId("eu-a"), 1, /* knownVersion= */ 0).join();

    assertThat(state.homes().isFailedOver(ASIA)).isFalse();
    assertThat(renew()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void failOver_heirsAsPreviewed_isDoneAlsoIfRepeated() {
    FailoverOrder order = preview();
    now = Duration.ofSeconds(11);

    assertThat(send(order)).isInstanceOf(Outcome.Done.class);
    assertThat(state.homes().isFailedOver(ASIA)).isTrue();
    assertThat(send(order)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void failOver_leaderStallsThroughTwoElections_waitsForTheLeaseAgain() {
    FailoverOrder order = preview();
    now = Duration.ofSeconds(11);

    termsBeforeFailover = 2;
    var _ = send(order);
    termsBeforeFailover = 0;
    var _ = send(order);
    assertThat(state.homes().isFailedOver(ASIA)).isFalse();

    now = Duration.ofSeconds(22);
    var _ = send(order);
    assertThat(state.homes().isFailedOver(ASIA)).isTrue();
  }

  @Test
  void failOver_keepAllFirst_beginsACutThatRevertsNothing() {
    createTransactionalTable();
    now = Duration.ofSeconds(11);

    FailoverPlan plan = send(FailoverOrder.of(ASIA).keepingAll(), OptionalInt.empty());

    assertThat(plan.cutWaitsFor()).isPresent();
    assertThat(cutTime()).contains(HlcTimestamp.MAX);
  }

  @Test
  void failOver_keepAllDuringCutAndRemoval_waitsForNoLeaseUnlessItIsLate() {
    createTransactionalTable();
    FailoverOrder order = FailoverOrder.of(ASIA);
    apply(
        new HomeCommand.FailOver(
            new HomeRequest("first", 0, Instant.EPOCH),
            ASIA,
            Optional.empty(),
            /* keepsAll= */ false));
    loseAsia();

    assertThat(send(order, OptionalInt.empty()).cutWaitsFor()).isPresent();
    assertThat(send(order.keepingAll(), OptionalInt.of(0)).stage())
        .isEqualTo(FailoverPlan.Stage.DONE);
    assertThat(cutTime()).isEmpty();

    assertThat(send(order.keepingAll(), OptionalInt.empty()).stage())
        .isEqualTo(FailoverPlan.Stage.DONE);
    assertThat(cutTime()).contains(HlcTimestamp.MAX);
  }

  private void createTransactionalTable() {
    apply(
        new TableCommand.CreateTable(
            "create", Places.pinned("rows", ASIA).with(TableAttributes.DEFAULT.transactional())));
  }

  private Optional<HlcTimestamp> cutTime() {
    return state.homes().versions().openCut(ASIA).orElseThrow().at();
  }

  /** Creates a table in Asia, and returns the order that follows a preview. */
  private FailoverOrder preview() {
    apply(new TableCommand.CreateTable("create", Places.pinned("rows", ASIA)));
    FailoverOrder order = FailoverOrder.of(ASIA);
    return failovers
        .failOver(CLUSTER, new FailoverRequest(order, /* isDryRun= */ true, OptionalInt.empty()))
        .join()
        .fold(plan -> plan.withHeirs(order), refusal -> fail(refusal.message()));
  }

  private void failOverHeir(FailoverOrder order) {
    HomeRequest request = new HomeRequest("other", 0, Instant.EPOCH);
    apply(
        new HomeCommand.FailOver(
            request, order.heir().orElseThrow(), Optional.empty(), /* keepsAll= */ false));
  }

  /** Names no heir, as for tables whose heirs differ. */
  private Outcome<FailoverPlan> send(FailoverOrder order) {
    FailoverOrder sent =
        new FailoverOrder(ASIA, Optional.empty(), order.isIsolated(), order.previewedHeirs());
    return failovers
        .failOver(CLUSTER, new FailoverRequest(sent, /* isDryRun= */ false, OptionalInt.empty()))
        .join();
  }

  private FailoverPlan send(FailoverOrder order, OptionalInt plannedAt) {
    return failovers
        .failOver(CLUSTER, new FailoverRequest(order, /* isDryRun= */ false, plannedAt))
        .join()
        .fold(plan -> plan, refusal -> fail(refusal.message()));
  }

  private void assertHeirHasChanged(Outcome<FailoverPlan> outcome) {
    assertThat(outcome.<String>fold(plan -> "", Refusal::message))
        .contains("has changed since the preview");
    assertThat(state.homes().isFailedOver(ASIA)).isFalse();
  }

  private boolean removesAsia() {
    var _ =
        failovers
            .endDepartures(new DepartureCommand.EndDepartures(state.departures().pending()))
            .join();
    return state.departures().isRemoved(ASIA);
  }

  private Outcome<Integer> renew() {
    return failovers.renew(CLUSTER, ASIA, new NodeId("asia-a"), 1, /* knownVersion= */ 0).join();
  }

  private void apply(GlobalDirectoryCommand command) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).isEmpty();
    state = result.state();
  }

  @SuppressWarnings("NullAway") // Leases use neither the region's directory nor its nodes.
  private RegionFailovers leader() {
    GlobalDirectory directory =
        new GlobalDirectory() {
          @Override
          public GlobalDirectoryState state() {
            return state;
          }

          @Override
          public Optional<Term> term() {
            return Optional.of(new Term(GROUP, term));
          }

          @Override
          public CompletableFuture<Outcome<GlobalDirectoryState>> propose(
              GlobalDirectoryCommand command, Optional<Term> onlyIn) {
            if (command instanceof HomeCommand.FailOver) {
              term += termsBeforeFailover;
            }
            if (onlyIn.isPresent() && !onlyIn.equals(term())) {
              return CompletableFuture.completedFuture(
                  Outcome.refused(Refusal.notLeader(EU, Optional.empty())));
            }
            CommandResult<GlobalDirectoryState> result = state.apply(command);
            state = result.state();
            return CompletableFuture.completedFuture(result.outcome());
          }
        };
    return new RegionFailovers(
        new ControlPlane(
            new ControlPlane.ControllerIdentity(EU, "test", () -> CLUSTER),
            directory,
            null,
            new GlobalStateCodec(),
            new Stalls(new NodeId("leader"), () -> now.toNanos()),
            () -> now.toMillis()),
        null,
        controllers -> CompletableFuture.completedFuture(false),
        () -> now.toMillis(),
        () -> now.toNanos());
  }
}
