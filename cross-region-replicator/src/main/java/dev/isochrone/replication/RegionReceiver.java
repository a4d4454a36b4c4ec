package dev.isochrone.replication;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Distributes the batches of one incoming link over the partitions of this region, as a pure state
 * machine. After each event, its driver takes the parts that are due. The driver takes an advance
 * whenever it can send one.
 *
 * <p>A batch has the changes of the sending partition in an interval of their sequence numbers.
 * Each partition here has a cursor, the sequence up to which it has applied them. The sender may
 * have only a limited number of batches unacknowledged, its <i>credits</i>.
 *
 * <p>Each batch, and each query of the progress, is a <i>round</i>. A round is complete when every
 * partition has reached its end, in one of two ways:
 *
 * <ul>
 *   <li>A partition with rows in the round gets a <i>part</i>: its rows of the batches that wait.
 *       It gets one part at a time, and each part begins where its previous one ended, so the
 *       partition can find gaps.
 *   <li>All other partitions get one {@link Advance}, which only moves their cursors, and can cover
 *       many rounds.
 * </ul>
 *
 * <p>A partition answers {@code HANDING_OVER} while a split or merge moves its slots.
 *
 * <pre>
 *   a partition answers   then
 *   its cursor            it gets its next part
 *   HANDING_OVER          its rounds stay open until {@link #retry}; the other partitions continue
 *   a gap, or a refusal   the link ends: all rounds are refused, and nothing more is delivered
 * </pre>
 *
 * <p>The caller must limit the number of open rounds. Not thread-safe.
 */
public final class RegionReceiver {
  /** The answer of a partition whose slots are not those of the receiver's layout. */
  public static final Refusal HANDING_OVER =
      Refusal.later(
          RefusalCode.REGION_BUSY,
          "a partition of the receiving region is being split or merged",
          Duration.ofMillis(50));

  /**
   * After this many retries, about five seconds, the link ends, so that its sender can report the
   * reason.
   */
  private static final int RETRIES_MAX = 100;

  /** Keeps the part of several batches well below the size of a log entry. */
  private static final int JOINED_BYTES_MAX = 256 << 10;

  private static final Refusal GAP =
      Refusal.of(RefusalCode.NOT_READY, "a partition lacks earlier changes of the link");

  /** Rows for a partition, and where its answer goes. */
  public record Part(int partition, ChangeBatch batch, Consumer<Outcome<Inbox.Applied>> onAnswer) {}

  /** An advance, and where the joined answer of all partitions goes. */
  public record DueAdvance(Advance advance, Consumer<Outcome<Inbox.Applied>> onAnswer) {}

  private static final class Round {
    final Optional<ChangeBatch> batch;
    final Consumer<Outcome<Inbox.Applied>> onEnd;
    final SortedMap<Integer, List<Change>> rows;
    final Map<Integer, Inbox.Applied> answers = new HashMap<>();

    /**
     * The answer to the advance, for the partitions without rows. If every partition has rows, the
     * round needs no advance, and this begins as {@code NEUTRAL}, which changes no answer that it
     * is joined with.
     */
    Optional<Inbox.Applied> ofOthers = Optional.empty();

    boolean isAdvanceSent;

    Round(Optional<ChangeBatch> batch, Consumer<Outcome<Inbox.Applied>> onEnd, Layout layout) {
      this.batch = batch;
      this.onEnd = onEnd;
      this.rows = batch.map(each -> BatchSplitter.split(each, layout)).orElseGet(TreeMap::new);
      if (!rows.isEmpty() && rows.size() == layout.partitions().size()) {
        ofOthers = Optional.of(Inbox.Applied.NEUTRAL);
      }
    }

    long to() {
      return batch.map(each -> each.interval().to()).orElse(0L);
    }

    boolean lacksAnswers() {
      return answers.size() < rows.size();
    }

    /**
     * Whether a partition applies the rows of both batches alike, so that they can share a part.
     */
    boolean isAppliedLike(Round other) {
      ChangeBatch ours = batch.orElseThrow();
      ChangeBatch theirs = other.batch.orElseThrow();
      return ours.freeze().equals(theirs.freeze())
          && ours.interval().isPartOfCopy() == theirs.interval().isPartOfCopy();
    }
  }

  private final OriginPartition sender;

  /** The open rounds, oldest first. */
  private final List<Round> rounds = new ArrayList<>();

  /** The partitions that have a part to which they have not answered yet. */
  private final Set<Integer> inFlight = new HashSet<>();

  /**
   * The partitions that have answered {@code HANDING_OVER}. They get no part until {@code retry}.
   */
  private final Set<Integer> handingOver = new HashSet<>();

  private Layout layout;
  private boolean needsRetry;
  private int retries; // since the last complete round
  private Optional<Refusal> ended = Optional.empty();

  public RegionReceiver(OriginPartition sender, Layout layout) {
    this.sender = sender;
    this.layout = layout;
  }

  /**
   * Begins a round.
   *
   * @param batch empty to query the progress
   * @param onEnd gets what the region has applied; must not call this receiver
   */
  public void submit(Optional<ChangeBatch> batch, Consumer<Outcome<Inbox.Applied>> onEnd) {
    rounds.add(new Round(batch, onEnd, layout));
    if (ended.isPresent()) {
      end(ended.get());
    } else if (batch.filter(each -> each.interval().elsewhere() != 0).isPresent()) {
      // The batch leaves out changes that go to other partitions.
      end(
          Refusal.of(
              RefusalCode.INVALID_REQUEST, "the batch is only a part; send the whole batch"));
    }
  }

  /**
   * Splits the open batches again if slots have moved. Only unchanged partitions keep their
   * answers. Each round is replaced by a new object, so its advance is sent again, and answers that
   * are still under way are ignored, because their rounds are no longer in the list.
   */
  public void follow(Layout next) {
    if (next.version() == layout.version()) {
      return;
    }
    rounds.replaceAll(former -> {
      Round round = new Round(former.batch, former.onEnd, next);
      round.answers.putAll(former.answers);
      round
          .answers
          .keySet()
          .removeIf(id ->
              !next.contains(id)
                  || !next.partition(id).slots().equals(layout.partition(id).slots()));
      return round;
    });
    layout = next;
    completeRounds();
  }

  /** The parts to deliver now. */
  public List<Part> takeParts() {
    List<Part> parts = new ArrayList<>();
    // For each partition, the end of the last earlier round with rows for it. Its next part begins
    // there.
    Map<Integer, Long> ends = new HashMap<>();
    List<Round> open = joinable();
    for (int i = 0; i < open.size(); i++) {
      Round round = open.get(i);
      for (int partition : round.rows.keySet()) {
        if (!round.answers.containsKey(partition)
            && !handingOver.contains(partition)
            && inFlight.add(partition)) {
          parts.add(
              nextPart(
                  partition, ends.getOrDefault(partition, start()), open.subList(i, open.size())));
        }
        ends.put(partition, round.to());
      }
    }
    return parts;
  }

  /**
   * The advance to send now; empty if none is needed. It reaches to the end of the first round
   * whose parts are still under way, or else of the last joinable round. The partitions with rows
   * in that round are left out, because their parts take them just as far. A partition with rows in
   * an earlier round moves on from the end of its last part, which {@code after} names.
   *
   * <p>For example, the rounds (10, 20] and (20, 30] are open. Partition 2 has answered its part of
   * the first, and partition 3 has not answered its part of the second. The advance takes partition
   * 2 from 20 to 30, leaves out partition 3, and takes all others from 10 to 30.
   *
   * <p>A part that was answered with {@code HANDING_OVER} does not count as under way, so that the
   * other partitions continue.
   */
  public Optional<DueAdvance> takeAdvance() {
    List<Round> open = joinable();
    SortedMap<Integer, Long> after = new TreeMap<>();
    boolean expectsGap = false;
    for (int i = 0; i < open.size(); i++) {
      Round round = open.get(i);
      boolean isLast =
          i == open.size() - 1
              || round.rows.keySet().stream()
                  .anyMatch(id -> !round.answers.containsKey(id) && !handingOver.contains(id));
      round.rows.keySet().forEach(id -> after.put(id, isLast ? Advance.LEFT_OUT : round.to()));
      if (isLast) {
        return advanceTo(round, after, expectsGap);
      }
      // A partition that is handing over lacks its part of this round, and will report a gap.
      expectsGap |= round.lacksAnswers();
    }
    return Optional.empty();
  }

  /** Whether a hand-over holds a round up, so that the driver must call {@link #retry} later. */
  public boolean needsRetry() {
    return needsRetry;
  }

  /** Makes everything due again that a hand-over has refused. */
  public void retry() {
    needsRetry = false;
    handingOver.clear();
    rounds.forEach(round -> round.isAdvanceSent = false);
    if (++retries > RETRIES_MAX) {
      end(HANDING_OVER);
    }
  }

  /** Refuses all open and later rounds with the first reason that was given. */
  public void end(Refusal refusal) {
    Refusal first = ended.orElse(refusal);
    ended = Optional.of(first);
    complete(rounds.size(), Outcome.refused(first));
  }

  /** The advance to the end of a round; empty if the round has had its advance, or needs none. */
  private Optional<DueAdvance> advanceTo(
      Round round, SortedMap<Integer, Long> after, boolean expectsGap) {
    if (round.isAdvanceSent || round.ofOthers.isPresent()) {
      return Optional.empty();
    }
    round.isAdvanceSent = true;
    Optional<ChangeBatch> empty =
        round.batch.map(batch -> BatchSplitter.part(batch, start(), List.of()));
    return Optional.of(
        new DueAdvance(
            new Advance(sender, empty, after),
            answer -> {
              round.ofOthers = check(round, answer, expectsGap);
              completeRounds();
            }));
  }

  /**
   * Builds a partition's next part, by joining its rows of the waiting rounds. With a log entry for
   * each round, a slow partition would lag by as many commits as the link has credits.
   *
   * <p>The first round is always taken. The part ends before a round that would make it too large,
   * or that is applied differently.
   */
  private Part nextPart(int partition, long from, List<Round> waiting) {
    List<Round> joined = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    for (Round round : waiting) {
      List<Change> rows = round.rows.getOrDefault(partition, List.of());
      bytes += rows.stream().mapToLong(Change::bytesMax).sum();
      if (!joined.isEmpty() && (bytes > JOINED_BYTES_MAX || !round.isAppliedLike(joined.get(0)))) {
        break;
      }
      if (!rows.isEmpty()) {
        joined.add(round);
        changes.addAll(rows);
      }
    }
    ChangeBatch last = joined.get(joined.size() - 1).batch.orElseThrow();
    return new Part(
        partition,
        BatchSplitter.part(last, from, changes),
        answer -> onPartAnswer(joined, partition, answer));
  }

  private void onPartAnswer(List<Round> joined, int partition, Outcome<Inbox.Applied> answer) {
    inFlight.remove(partition);
    Round last = joined.get(joined.size() - 1);
    // The round is gone if the link has ended, or `follow` has replaced it.
    if (rounds.contains(last)) {
      check(last, answer, /* expectsGap= */ false)
          .ifPresentOrElse(
              applied -> joined.forEach(round -> round.answers.put(partition, applied)),
              () -> handingOver.add(partition));
      completeRounds();
    }
  }

  /**
   * Returns the answer if it reaches the end of the round. Otherwise, if the round is still open, a
   * hand-over leads to a retry, and anything else ends the link.
   *
   * @param expectsGap whether a cursor that is behind is explained by a hand-over
   */
  private Optional<Inbox.Applied> check(
      Round round, Outcome<Inbox.Applied> answer, boolean expectsGap) {
    Optional<Inbox.Applied> reached =
        answer.toOptional().filter(applied -> applied.cursor() >= round.to());
    if (reached.isEmpty() && rounds.contains(round)) {
      Refusal refusal = answer.fold(behind -> expectsGap ? HANDING_OVER : GAP, refused -> refused);
      if (refusal.code() == HANDING_OVER.code()) {
        needsRetry = true;
      } else {
        end(refusal);
      }
    }
    return reached;
  }

  /**
   * Completes the first rounds, up to the last one that all partitions have reached. The earlier
   * rounds need the answers to their parts, but no advance of their own.
   */
  private void completeRounds() {
    int reached = 0;
    for (int i = 0; i < rounds.size() && !rounds.get(i).lacksAnswers(); i++) {
      reached = rounds.get(i).ofOthers.isPresent() ? i + 1 : reached;
    }
    if (reached > 0) {
      Round last = rounds.get(reached - 1);
      retries = 0;
      complete(
          reached,
          Outcome.done(
              last.answers.values().stream()
                  .reduce(last.ofOthers.orElseThrow(), Inbox.Applied::and)));
    }
  }

  /**
   * Ends the first rounds with this outcome. While later rounds are open, each answer is limited to
   * its own batch. Otherwise it could acknowledge an open round, and the sender would use that
   * round's credit too early.
   */
  private void complete(int count, Outcome<Inbox.Applied> outcome) {
    for (int i = 0; i < count; i++) {
      Round round = rounds.remove(0);
      round.onEnd.accept(
          rounds.isEmpty()
              ? outcome
              : outcome.map(applied -> round.batch.map(applied::upTo).orElse(applied)));
    }
  }

  /** The sequence that all partitions have reached: where the oldest open batch begins. */
  private long start() {
    return rounds.get(0).batch.orElseThrow().interval().from();
  }

  /**
   * The first rounds that can be delivered together, because each supersedes the one before it. The
   * other rounds wait.
   */
  private List<Round> joinable() {
    for (int i = 1; i < rounds.size(); i++) {
      Optional<ChangeBatch> earlier = rounds.get(i - 1).batch;
      Optional<ChangeBatch> later = rounds.get(i).batch;
      if (earlier.isEmpty() || later.isEmpty() || !supersedes(later.get(), earlier.get())) {
        return rounds.subList(0, i);
      }
    }
    return rounds;
  }

  /**
   * Whether a partition without rows in the earlier batch learns all of it from the later one. The
   * later batch must continue the earlier one's interval, from the same source, and its closed and
   * resolved timestamps must be no earlier. Both must also agree on whether the freeze is
   * <i>withheld</i>, the mark of a sender that may have started from older disks.
   */
  private static boolean supersedes(ChangeBatch later, ChangeBatch earlier) {
    return later.interval().from() == earlier.interval().to()
        && !earlier.closed().isAfter(later.closed())
        && !earlier.resolved().isAfter(later.resolved())
        && later.freeze().isWithheld() == earlier.freeze().isWithheld()
        && later.source().equals(earlier.source());
  }
}
