package dev.isochrone.zone.partition.loss;

import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.store.record.Lineage.Gap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a leader holds back after a start of its log, because the disks may be older ones. Pure.
 *
 * <p>While a log is stopped, it closes no timestamps. That leaves a <b>gap</b> in its times ({@link
 * TimeGaps}). So a log has started if a replica was opened within a gap. A peer's frontier is
 * always a time that the log once closed. A frontier inside a gap thus shows that the disks have
 * lost entries. A peer <b>verifies</b> the start when its link opens with a frontier outside the
 * gaps, which shows that the peer has nothing that the disks lack. Until then the peer is
 * <b>unheard</b>, and the gap is stored in the partition's <b>lineage</b>, its record of possible
 * losses.
 *
 * <pre>
 *   until all peers have verified the start    no split, merge, removal or late changes; the lineage keeps
 *                                              the gap, and links withhold the freeze
 *   until then, but at most for WAIT_MAX       no writes, strong reads, replication, idle notices
 * </pre>
 *
 * <p>Idle notices are the messages, outside the log, by which a leader tells that nothing new was
 * written.
 *
 * <p>A peer that is failed over is not awaited. If only that peer has the lost writes, its link
 * shows that when it returns, and the log restores them then.
 *
 * @param unheard the peers whose frontiers this replica has not verified since it was opened
 */
public record StartCheck(TimeGaps gaps, List<Origin> unheard) {
  /**
   * How long serving waits. It counts in the log's time, so a new leader does not begin it again.
   */
  public static final Duration WAIT_MAX = Duration.ofSeconds(5);

  public static final Refusal UNVERIFIED =
      Refusal.later(
          RefusalCode.NOT_READY,
          "since the partition's nodes started, not every other region has confirmed that its disks are its newest. Start these regions and resume their links, or fail them over; 'isochrone status' names them",
          Duration.ofSeconds(1));

  private static final Refusal STARTING =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the partition has just started, and asks the other regions whether its disks are its newest",
          Duration.ofMillis(50));

  /** Whether there is anything to check. Cheap enough for each request. */
  public static boolean isDue(TimeGaps gaps) {
    return gaps.start().isPresent() || !gaps.lineage().unverified().isEmpty();
  }

  /**
   * Refuses writes and strong reads while a peer is unheard, until {@code WAIT_MAX} after the
   * start.
   *
   * <p>The wait has two phases. At first the log has closed no time since this replica was opened,
   * so it is not known yet whether there is a gap. Then a gap is known, and {@code
   * skipped().before()} is its end: the first time that the log closed after the start. The wait
   * lasts until the log's closed timestamp is {@code WAIT_MAX} past the end of each unverified gap.
   */
  public Optional<Refusal> checkServing() {
    long recent = gaps.closed().millis() - WAIT_MAX.toMillis();
    boolean isWaiting =
        gaps.unclosedStart().isPresent()
            || unverified().anyMatch(gap -> gap.skipped().before().millis() > recent);
    return isWaiting && !unheard.isEmpty() ? Optional.of(STARTING) : Optional.empty();
  }

  /** Refuses until all peers have verified the start, however long that takes. */
  public Optional<Refusal> checkVerified() {
    return unheard.isEmpty() ? Optional.empty() : Optional.of(UNVERIFIED);
  }

  /**
   * Refuses to give slots away in a split or merge while a peer is unheard. A peer shows a loss by
   * a frontier inside a gap of this partition. Once the slots belong to another partition, no peer
   * could tell that partition that these slots lack writes.
   */
  public Optional<Refusal> checkGive() {
    return unheard.stream()
        .findFirst()
        .map(peer ->
            Refusal.of(
                RefusalCode.HOME_UNREACHABLE,
                "the rows of its split or merge wait until its link to "
                    + peer
                    + " is resumed and open, because that region has not confirmed since the partition's start that its disks are its newest"));
  }

  /**
   * The command that brings the log up to date, if any: it adds the gap of this start, or clears
   * the gaps once all peers were heard. The gap is logged even if all were heard already, so that
   * followers know it.
   */
  public Optional<Command> next() {
    if (gaps.ofStart().isPresent()) {
      return gaps.ofStart()
          .map(gap -> new LossCommand.Unverified(TimeGaps.add(gap, gaps.lineage().unverified())));
    }
    return unheard.isEmpty() && !gaps.lineage().unverified().isEmpty()
        ? Optional.of(new LossCommand.Unverified(List.of()))
        : Optional.empty();
  }

  /**
   * The gaps that not all peers have verified: the gap of this start if the lineage has not stored
   * it yet, and those in the lineage.
   */
  private Stream<Gap> unverified() {
    return Stream.concat(gaps.ofStart().stream(), gaps.lineage().unverified().stream());
  }
}
