package dev.isochrone.zone.sql.fragment;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Call.Moment.Covers;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Piece;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Runs a fragment, a part of a query's plan, at the partitions of this region, and merges their
 * outputs. Not thread-safe; never blocks.
 *
 * <p>It works in <b>rounds</b>, each of which asks several leaders at once for a <b>page</b>: the
 * output of a short run. The ranges of keys that are not read yet, the <b>rest</b>, go back to the
 * caller with the reply. The ranges of a page that fails stay in the rest.
 */
final class RegionMerge {
  /** No further round begins after this time. */
  static final Duration TIME_MAX = Duration.ofSeconds(3);

  /**
   * A fragment up to this size travels with each call. A larger one is left out, and is sent only
   * if the leader answers that it does not have it ({@code Reply.Unknown}).
   */
  static final int RESENT_BYTES_MAX = 16 << 10;

  /**
   * The calls for pages end this long before the caller's deadline, so that the reply still arrives
   * in time.
   */
  private static final Duration TIME_TO_ANSWER = Duration.ofMillis(500);

  private static final int PAGES_MAX = 16;

  /** No further round follows an output of this size. */
  private static final int OUTPUT_BYTES = 1 << 20;

  /** Pages beyond it are dropped, so that the reply fits a message. */
  private static final int OUTPUT_BYTES_MAX = 8 << 20;

  private final Calls calls;
  private final Executor threads;
  private final Fragments.Kept fragment;
  private final Call.Compute call;
  private final TimeLimit lastRound;
  private final TimeLimit deadline;

  /** The replies so far, without their rests and outputs. */
  private final List<Reply.Computed> pages = new ArrayList<>();

  private List<Piece> rest;
  private List<Bytes> outputs = new ArrayList<>();

  /**
   * The time as of which the pages read. If this is the first read of a snapshot, the first page
   * chooses it.
   */
  private Call.Moment moment;

  RegionMerge(
      Calls calls,
      Executor threads,
      Fragments.Kept fragment,
      Call.Compute call,
      TimeLimit deadline) {
    this.calls = calls;
    this.threads = threads;
    this.fragment = fragment;
    this.call = call;
    this.lastRound = calls.in(TIME_MAX);
    this.deadline = calls.in(deadline.remaining().minus(TIME_TO_ANSWER));
    this.rest = call.pieces();
    this.moment = call.moment();
  }

  /**
   * Runs the next round. The first read of a snapshot chooses the moment of all others, so it runs
   * alone.
   */
  Step<Reply> run() {
    List<List<Piece>> all = Piece.pages(rest);
    List<List<Piece>> round =
        all.subList(0, Math.min(all.size(), moment.isFirst() ? 1 : PAGES_MAX));
    rest = Lists.newArrayList(Iterables.concat(all.subList(round.size(), all.size())));
    // Step.all would end with the first refusal. Each page's outcome is wrapped as a value, so that
    // the other pages still count.
    return Step.all(
            round.stream()
                .map(pieces -> new Step<>(page(pieces).future().thenApply(Outcome::done))))
        .then(replies -> afterRound(round, replies));
  }

  private Step<Reply.Computed> page(List<Piece> pieces) {
    OriginPartition partition = new OriginPartition(calls.origin(), pieces.get(0).partition());
    Optional<Bytes> bytes = Optional.of(fragment.bytes());
    var page =
        new Call.Compute(
            call.job(),
            bytes.filter(each -> each.length() <= RESENT_BYTES_MAX),
            pieces,
            moment,
            call.needsDigests() && rowsRead() <= TransactionLimits.ROWS_MAX,
            Call.Compute.Scope.PAGE);
    return calls
        .toLeader(partition, page, calls.attempt(deadline))
        .then(reply ->
            reply instanceof Reply.Unknown
                ? calls.toLeader(partition, page.withFragment(bytes), calls.attempt(deadline))
                : Step.done(reply))
        .map(Reply.Computed.class::cast);
  }

  /**
   * Collects the pages of a round, and replies or begins the next round. A page that was refused,
   * or for which the reply has no room, goes back into the rest. The call is refused only if no
   * page has succeeded in any round. Otherwise a refusal just ends the rounds, and the caller gets
   * the pages so far.
   *
   * <p>A call of the scope {@code ROUND}, which comes from this region, gets the outputs of one
   * round as they are. For the scope {@code ROUNDS}, the outputs are merged after each round.
   */
  private Step<Reply> afterRound(List<List<Piece>> round, List<Outcome<Reply.Computed>> replies) {
    Optional<Refusal> failure = Optional.empty();
    for (int i = 0; i < round.size(); i++) {
      Reply.Computed page =
          replies.get(i).toOptional().filter(any -> outputBytes() < OUTPUT_BYTES_MAX).orElse(null);
      if (page == null) {
        rest.addAll(round.get(i));
        failure =
            replies.get(i) instanceof Outcome.Refused<?> refused
                ? Optional.of(refused.refusal())
                : failure;
      } else {
        add(page, round.size());
      }
    }
    if (pages.isEmpty()) {
      return Step.refused(failure.orElseThrow());
    } else if (call.scope() == Call.Compute.Scope.ROUND) {
      return Step.done(reply());
    }
    boolean hasFailed = failure.isPresent();
    return Step.on(
        threads,
        () -> {
          outputs = new ArrayList<>(fragment.decoded().merge(outputs));
          return hasFailed || isDone() ? Step.done(reply()) : run();
        });
  }

  /**
   * Accepts a page. While threads are idle, it halves the ranges that are left, so that the next
   * round has more pages. It does so only if the fragment has no limit on its rows, which {@code
   * Long.MAX_VALUE} stands for.
   */
  private void add(Reply.Computed page, int roundSize) {
    boolean hasIdleThreads =
        roundSize < FragmentThreads.COUNT && call.job().rowsMax() == Long.MAX_VALUE;
    page.rest().forEach(piece -> rest.addAll(hasIdleThreads ? piece.halves() : List.of(piece)));
    outputs.addAll(page.outputs());
    pages.add(
        new Reply.Computed(
            page.at(),
            page.since(),
            page.confirmed(),
            page.rowsRead(),
            page.covered(),
            List.of(),
            List.of()));
    // The first page of a snapshot's first read has chosen the moment. Later pages ask for it.
    moment = moment.isFirst() ? new Call.Moment(page.at(), Covers.PARTITION) : moment;
  }

  private boolean isDone() {
    return rest.isEmpty()
        || lastRound.isExpired()
        || fragment.isCancelled()
        || outputBytes() >= OUTPUT_BYTES
        || outputs.stream().anyMatch(Outputs::isError)
        || outputs.stream().mapToLong(Outputs::count).sum() >= call.job().rowsMax();
  }

  private long rowsRead() {
    return pages.stream().mapToLong(Reply.Computed::rowsRead).sum();
  }

  private long outputBytes() {
    return outputs.stream().mapToLong(Bytes::length).sum();
  }

  /**
   * Combines the pages. The rows of a page were the same from its {@code since} until its {@code
   * at}, so all pages together are valid from the latest {@code since} until the earliest {@code
   * at}. {@code confirmed} comes from the first page, because only a snapshot's first read, which
   * runs alone, asks its leader for a confirmation.
   *
   * <p>Each page has digests of the rows that it has read ({@code covered}), by which the commit
   * checks that they are unchanged. A transaction that has read too many rows does not validate
   * them, so their digests need not travel.
   */
  private Reply reply() {
    long rowsRead = rowsRead();
    return new Reply.Computed(
        pages.stream().map(Reply.Computed::at).reduce(HlcTimestamp.MAX, HlcTimestamp::min),
        pages.stream().map(Reply.Computed::since).reduce(HlcTimestamp.MIN, HlcTimestamp::max),
        pages.get(0).confirmed(),
        rowsRead,
        rowsRead > TransactionLimits.ROWS_MAX
            ? List.of()
            : pages.stream().flatMap(page -> page.covered().stream()).toList(),
        rest,
        outputs);
  }
}
