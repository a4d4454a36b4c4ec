package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.Maps;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.client.FailoverPreview;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Directory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges all writes and strong reads, after {@link Recovery} has made the copies of each row equal.
 */
final class HistoryChecker {
  private static final long CLOCKS_APART_MILLIS = HybridClock.OFFSET_MAX.toMillis();

  private final World world;
  private final SimulationScheduler scheduler;
  private final History history;

  /** Acknowledged writes that neither are their row nor were superseded. */
  private final List<Write> lost = new ArrayList<>();

  HistoryChecker(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
    this.history = world.history();
  }

  void check() {
    history.rows().forEach(this::check);
    history.ousters().forEach(this::checkPreview);
  }

  private void check(Row row) {
    Copy copy = Copy.all(world, row).get(0);
    // No tombstone is removed, so a row without a version was not deleted either.
    List<Write> kept = copy.version().map(row::lineage).orElse(List.of());
    for (Write write : row.writes()) {
      require(
          !write.isRefused() || !kept.contains(write), "a refused write took effect", row, write);
      write.answer().ifPresent(answer -> checkOneHome(row, answer));
      if (write.answer().isPresent() && !kept.contains(write)) {
        lost.add(write);
        checkLost(row, write, copy.conflicts());
      }
    }
    if (history.ousters().isEmpty() && history.rollback().isEmpty()) {
      row.nearbyReads().forEach(read -> checkStaleness(row, kept, read));
    }
    for (Row.Read read : row.reads()) {
      checkOneHome(row, read.answer());
      if (history.ousters().stream().noneMatch(ouster -> mayMissHeir(ouster, read.answer()))) {
        kept.stream()
            .filter(write -> !read.lineage().contains(write))
            .filter(missed -> wasKnown(row, missed, read.answer().beganMillis()))
            .filter(
                missed ->
                    !wasLostMeanwhile(missed, read.answer())
                        || cameAfterHeir(missed, read.answer()))
            .filter(missed -> !onlyLooksKept(row, missed, copy))
            .forEach(
                missed ->
                    require(
                        false,
                        "a strong read was stale",
                        row,
                        read.answer() + " missed " + missed));
      }
    }
  }

  /** The tombstone of an heir that never had the row looks like a late deletion of it. */
  private static boolean onlyLooksKept(Row row, Write write, Copy copy) {
    return copy.version().filter(RowVersion::tombstone).isPresent()
        && copy.conflicts().stream()
            .anyMatch(
                conflict ->
                    !conflict.loser().tombstone()
                        && row.lineage(conflict.loser()).indexOf(write) == 0);
  }

  private void checkStaleness(Row row, List<Write> kept, Row.NearbyRead read) {
    for (Write write : kept) {
      require(
          read.lineage().contains(write)
              || !wasKnown(row, write, read.freshUpToMillis() - CLOCKS_APART_MILLIS),
          "a staleness was too low",
          row,
          read + " missed " + write);
    }
  }

  private void checkLost(Row row, Write write, List<ConflictRecord> conflicts) {
    History.Answer answer = write.answer().orElseThrow();
    boolean isRecorded =
        conflicts.stream().anyMatch(conflict -> row.lineage(conflict.loser()).contains(write));
    SortedMap<Region, HlcTimestamp> forgotten =
        Maps.filterKeys(history.lostAfter(), this::wasForgotten);
    HlcTimestamp lostAfter = forgotten.get(answer.region());
    boolean isGivenUp = lostAfter != null && time(write).isAfter(lostAfter);
    if (!isRecorded
        && history
            .rollback()
            .filter(rollback -> rollback.mayHaveDestroyed(write, forgotten.keySet()))
            .isPresent()) {
      scheduler.count("writes destroyed with their disks");
      return;
    }
    require(isRecorded || isGivenUp, "an acknowledged write vanished", row, write);
    require(
        !write.concern().equals(WriteConcern.ALL), "a write with concern all was lost", row, write);
    scheduler.count(
        isRecorded ? "writes that are conflict records" : "writes lost with their region");
  }

  private boolean wasForgotten(Region region) {
    return world.global().departures().all().stream()
        .anyMatch(departure -> departure.region().equals(region) && departure.wasLost());
  }

  /** A region must not serve rows that it has lost, unless nothing could tell it. */
  private void checkOneHome(Row row, History.Answer answer) {
    for (History.Ouster ouster : history.ousters()) {
      if (ouster.precedes(answer) && !hadNoHeir(row, ouster)) {
        scheduler.count("answers of regions that had lost the row");
        require(!ouster.isFenced(), "a fenced region served", row, answer + ", after " + ouster);
        require(
            answer.heardOf() < ouster.version(),
            "a row had two homes",
            row,
            answer + ", after " + ouster);
      }
    }
  }

  /** A failover leaves rows where they are if no region with the same copies is left. */
  private boolean hadNoHeir(Row row, History.Ouster ouster) {
    return world.placements().stream()
        .filter(directory -> directory.overrides().versions().current() == ouster.version())
        .findFirst()
        .filter(directory -> row.place(directory).home().region().equals(ouster.region()))
        .isPresent();
  }

  /** The documented exception: without leases, a region serves until it hears of its failover. */
  private static boolean mayMissHeir(History.Ouster ouster, History.Answer answer) {
    return !ouster.isFenced() && ouster.precedes(answer);
  }

  /**
   * An heir misses the writes that have not reached it, and so does a home that the row was moving
   * to. They can return if it loses the row or its disks in turn.
   */
  private boolean wasLostMeanwhile(Write write, History.Answer read) {
    boolean hasHeirFailed =
        history.ousters().stream()
                .anyMatch(
                    second ->
                        second.region().equals(read.region()) && second.version() > read.epoch())
            || history
                .rollback()
                .filter(
                    rollback ->
                        rollback.region().equals(read.region())
                            && read.beganMillis() < rollback.millis())
                .isPresent();
    return hasHeirFailed
        && history.ousters().stream()
            .anyMatch(
                first ->
                    first.millis() <= read.endedMillis()
                        && write.home().epoch() < read.epoch()
                        && first.region().equals(write.home().region())
                        && write.home().epoch() < first.version()
                        && first.version() < Integer.MAX_VALUE);
  }

  /**
   * Whether a late write left its region only after the heir that has served a read was failed over
   * or forgotten. The next heir must keep it out of the row, unless there is a third loss.
   */
  private boolean cameAfterHeir(Write write, History.Answer read) {
    List<Region> failed = List.of(write.home().region(), read.region());
    return history.rollback().isEmpty()
        && world.play() != Play.DOMAINS // A domain of two regions has no next heir.
        && history.ousters().stream().map(History.Ouster::region).allMatch(failed::contains)
        && history
            .firstArrival(write)
            .filter(directory -> failed.stream().allMatch(region -> isOusted(directory, region)))
            .isPresent();
  }

  private static boolean isOusted(Directory directory, Region region) {
    return directory.overrides().versions().failovers().containsKey(region)
        || directory.departure(region).isPresent();
  }

  /** Whether a write was acknowledged or read before this time. */
  private static boolean wasKnown(Row row, Write write, long millis) {
    Stream<History.Answer> reads =
        row.reads().stream()
            .filter(read -> !write.isDeletion() && read.lineage().indexOf(write) == 0)
            .map(Row.Read::answer);
    return Stream.concat(write.answer().stream(), reads)
        .anyMatch(answer -> answer.endedMillis() < millis);
  }

  /**
   * A failover must lose no more than its preview says. A preview speaks of the homes that it has
   * seen, and can't foresee the next failure.
   */
  private void checkPreview(History.Ouster failover) {
    List<History.Preview> previews =
        history.previews(failover).stream().filter(each -> each.of(Row.TABLE).isPresent()).toList();

    if (!previews.isEmpty() && history.wasAlone(failover)) {
      List<Write> ofRegion =
          lost.stream().filter(write -> isLostBy(failover, write.answer().orElseThrow())).toList();
      scheduler.count("checked previews");
      if (previews.stream().noneMatch(preview -> names(preview, ofRegion))) {
        throw new AssertionError(
            "a failover lost more than its preview said: " + previews + ", but " + ofRegion);
      }
    }
  }

  private boolean isLostBy(History.Ouster failover, History.Answer answer) {
    return history.ousters().stream()
        .filter(
            ouster -> ouster.region().equals(answer.region()) && answer.epoch() < ouster.version())
        .findFirst()
        .equals(Optional.of(failover));
  }

  private static boolean names(History.Preview preview, List<Write> writes) {
    FailoverPreview.TableChange table = preview.of(Row.TABLE).orElseThrow();
    HlcTimestamp complete = table.completeUpTo().orElse(HlcTimestamp.MIN);
    FailoverPreview.Loss loss = table.lost();
    long earlier =
        writes.stream()
            .filter(write -> write.answer().orElseThrow().endedMillis() < preview.beganMillis())
            .count();
    return writes.stream().allMatch(write -> time(write).isAfter(complete))
        && (!loss.isExact() || earlier <= loss.count());
  }

  private static HlcTimestamp time(Write write) {
    return write.answer().orElseThrow().version().orElseThrow().stamp().at();
  }

  private void require(boolean holds, String violation, Row row, Object detail) {
    if (!holds) {
      throw new AssertionError(
          "%s: %s, %s%nIt ends as %s, after these writes:%n%s"
              .formatted(
                  violation,
                  row,
                  detail,
                  Copy.all(world, row).get(0),
                  row.writes().stream()
                      .filter(write -> !write.isRefused())
                      .map(Write::toString)
                      .collect(Collectors.joining("\n"))));
    }
  }
}
