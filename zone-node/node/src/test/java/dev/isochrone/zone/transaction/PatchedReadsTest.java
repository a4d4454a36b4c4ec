package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.feed.Feeds;
import dev.isochrone.zone.gateway.GatewayFixture;
import dev.isochrone.zone.read.HistoryThreads;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.scan.ScanLimits;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Readers while a patch is applied, and afterwards. Each test begins with Ann patched, but not
 * Chen.
 */
class PatchedReadsTest extends BankFixture {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final ReadLevel STRONG = ReadLevel.of(Consistency.STRONG);
  private static final RequestHeader HEADER = GatewayFixture.header().withoutForwarding();

  private Directory undecided;
  private LoadState.Open open;
  private HlcTimestamp halfway;

  @BeforeEach
  void applyHalf() {
    undecided = banks.directory;
    step(
        new LoadState.Open("commit", TwoBanks.ACCOUNTS, 9, LoadState.Role.PATCH)
            .withDecision(now()));
    patch(ann);
    halfway = now();
    banks.pass(SECOND);
  }

  @Test
  void transaction_begunDuringThePatch_seesNoneOfItEvenAfterThePublication() {
    Transaction reader = pinned();
    assertThat(done(get(reader, false, ann))).containsExactly(10L);

    seal();
    publish(now());

    assertThat(scan(reader, 10)).containsExactly(10L, 10L, 10L, 10L);
    assertThat(balances(ann, chen)).containsExactly(11L, 11L);
  }

  @Test
  void transaction_pinnedByLeadersThatKnowOnlyTheSeal_waitsAndSeesAll() {
    seal();
    var read = get(pinned(), false, ann, chen);
    banks.pass(SECOND);
    assertThat(read).isNotDone();

    publish(now());

    assertThat(done(read)).containsExactly(11L, 11L);
  }

  @Test
  void write_afterAPublicationByAFastClock_isLater() {
    seal();
    HlcTimestamp published = HlcTimestamp.of(now().millis() + 400, 0);
    publish(published);

    var write =
        new WriteRequest(
            HEADER,
            TwoBanks.ACCOUNTS,
            List.of(new RowWrite(new KeyForm.Text(bob), Optional.empty(), Condition.None.NONE)));

    assertThat(
            done(banks.eu.gateway.write(write, banks.deadline()))
                .header()
                .version()
                .orElseThrow()
                .stamp()
                .at())
        .isGreaterThan(published);
  }

  @Test
  void plainReads_patchOutlastsTheWindow_seeNoneOfIt() throws Exception {
    banks.skip(Duration.ofDays(2));
    banks.pass(SECOND);

    assertAnnHas(10, banks.eu, STRONG);
    assertAnnHas(10, banks.asia, ReadLevel.SNAPSHOT);
    var versions =
        new VersionsRequest(HEADER, TwoBanks.ACCOUNTS, new KeyForm.Text(ann), Optional.empty(), 0);
    assertThat(done(banks.eu.gateway.listVersions(versions, banks.deadline())).versions())
        .map(VersionPage.Entry::document)
        .containsExactly(Optional.of(money(10)));
  }

  @Test
  void asOf_afterThePublication_seesNoneBeforeItsTime() throws Exception {
    seal();
    HlcTimestamp published = now();
    publish(published);
    banks.pass(SECOND);

    assertAnnHas(10, banks.asia, ReadLevel.asOf(halfway));
    assertAnnHas(11, banks.asia, ReadLevel.asOf(published));

    banks.setLoad(
        LoadState.NONE.withPatch(
            new LoadState.Span(HlcTimestamp.MIN, published, published), SECOND));
    assertThat(codeOf(getAnn(banks.eu, ReadLevel.asOf(halfway))))
        .isEqualTo(RefusalCode.HISTORY_GONE);
  }

  @Test
  void snapshot_directoryMayBeStale_endsWhereItsKnowledgeDoes() {
    seal();
    assertThat(done(getAnn(banks.asia, ReadLevel.SNAPSHOT)).moment()).isEqualTo(open.sealedAt());

    banks.directory = undecided;
    assertThat(getAnn(banks.asia, ReadLevel.asOf(halfway)).join())
        .isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void reads_historyIsLost_waitForThePublication() {
    banks.eu.replicas.get(0).store().historyLog().raiseFloor(1, halfway);

    var read = get(pinned(), false, ann);
    assertThat(codeOf(getAnn(banks.eu, STRONG))).isEqualTo(RefusalCode.LOCKED);
    seal();
    publish(now());

    assertThat(done(read)).containsExactly(11L);
  }

  @ParameterizedTest
  @EnumSource(FeedOrder.class)
  void feed_begunBeforeOrWithinThePatch_getsAllOfItWithTheTimeOfItsPublication(FeedOrder order) {
    List<FeedPage> held =
        Stream.of(open.decidedAt().orElseThrow(), halfway)
            .map(start -> page(order, FeedStart.after(start)))
            .toList();
    assertThat(held).allMatch(page -> page.changes().isEmpty() && page.upTo().isAfter(halfway));
    seal();
    HlcTimestamp published = now();
    publish(published);
    banks.pass(SECOND);

    for (FeedPage before : held) {
      FeedPage first = page(order, FeedStart.after(before.token()));
      FeedPage second = page(order, FeedStart.after(first.token()));

      assertThat(first.isResolved()).isFalse();
      assertThat(first.upTo()).isStrictlyBetween(before.upTo(), published);
      assertThat(List.of(first, second))
          .flatMap(FeedPage::changes)
          .map(RowChange::time)
          .containsExactly(published, published);
      FeedPage last = page(order, FeedStart.after(second.token()));
      assertThat(last.changes()).isEmpty();
      assertThat(last.isResolved()).isEqualTo(order == FeedOrder.TRANSACTION);
    }
  }

  private HlcTimestamp now() {
    return HlcTimestamp.endOf(banks.eu.clock.now().millis());
  }

  private void step(LoadState.Open next) {
    open = next;
    banks.setLoad(LoadState.NONE.with(Optional.of(open)));
    banks.raiseHomeVersion();
    banks.pass(SECOND);
  }

  /** Opens the table for one write. */
  private void patch(String account) {
    Directory closed = banks.directory;
    banks.setLoad(LoadState.NONE);
    Transaction writer = banks.eu.begin();
    put(writer, account, 11);
    done(commit(writer));
    banks.directory = closed;
  }

  private void seal() {
    patch(chen);
    step(open.withSeal(Optional.of(now())));
  }

  private void publish(HlcTimestamp at) {
    banks.setLoad(
        LoadState.NONE.withPatch(
            new LoadState.Span(open.decidedAt().orElseThrow(), open.sealedAt().orElseThrow(), at),
            SECOND));
  }

  private CompletableFuture<Outcome<ReadAnswer>> getAnn(TwoBanks.Node node, ReadLevel level) {
    return node.gateway.read(
        new ReadRequest(HEADER, TwoBanks.ACCOUNTS, new KeyForm.Text(ann), Optional.of(level)),
        banks.deadline());
  }

  private void assertAnnHas(long amount, TwoBanks.Node node, ReadLevel level) throws Exception {
    assertThat(done(getAnn(node, level)).document()).contains(money(amount));
    Key key = new KeyForm.Text(ann).in(banks.directory.table(1).orElseThrow()).orThrow();
    var request =
        new ScanRequest(
            HEADER,
            TwoBanks.ACCOUNTS,
            ScanRange.of(key),
            Optional.of(level),
            new ScanRequest.Limits(0, 0),
            Optional.empty(),
            Optional.empty());
    var context =
        new ScanManager.Context(
            node.self, node.gateway, node.local, banks.ticker(), node::formatLevel);
    try (ScanManager scans = new ScanManager(context, ScanLimits.DEFAULT);
        Scan scan = scans.open(request, refusal -> {}).join().orThrow()) {
      assertThat(scan.next().orThrow().rows())
          .map(EncodedRow::document)
          .containsExactly(DocumentCodec.encode(money(amount)));
    }
  }

  /** A page with one change at most. */
  private FeedPage page(FeedOrder order, FeedStart start) {
    TwoBanks.Node node = banks.asia;
    Feeds feeds =
        new Feeds(
            node.region.region(),
            node.self,
            node.gateway,
            node.local,
            node.clock,
            (region, other, query) -> {
              throw new AssertionError(other);
            },
            List::of,
            new HistoryThreads(Runnable::run));
    return done(
        feeds.read(
            new FeedRequest(
                HEADER, TwoBanks.ACCOUNTS, FeedScope.ALL.with(order), start, 1, Duration.ZERO)));
  }
}
