package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.scan.ScanSegment;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Call.Moment.Covers;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.RowDigests;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Divides the scanned ranges that a split has spread over several partitions, so that each part has
 * one leader to validate it.
 *
 * <p>A commit validates each range that its transaction has scanned: the partition's leader
 * compares the rows with a <b>digest</b>, the sum of the hashes of the keys and versions that the
 * scan found. After a split, the digests of the parts are unknown, so this class reads the parts
 * again. If no row has changed, their digests add up to the digest of the whole range; otherwise
 * the transaction has a conflict.
 */
record SplitRanges(Calls calls, RoundTrips trips, TimeLimit deadline) {
  /**
   * Replaces each range in this list that a split has spread over several partitions by its parts.
   * {@code isCut} tests for such a range; it has nothing to do with the cut of a failover. The
   * first part takes the range's place and the others are appended, so the indexes of the remaining
   * ranges stay valid.
   */
  Step<?> divide(List<ScannedRange> ranges) {
    Routes routes = calls.routes();
    Step<?> previous = Step.OK;
    for (int i = 0, count = ranges.size(); i < count; i++) {
      if (ranges.get(i).isCut(routes)) {
        int index = i;
        previous = previous.then(any -> replace(ranges, index));
      }
    }
    return previous;
  }

  private Step<Step.Ok> replace(List<ScannedRange> ranges, int index) {
    ScannedRange whole = ranges.get(index);
    List<ScannedRange> parts = new ArrayList<>();
    return read(whole, parts)
        .then(any -> {
          Digest sum =
              parts.stream().map(part -> part.read().digest()).reduce(Digest.ZERO, Digest::plus);
          if (!sum.equals(whole.read().digest())) {
            return Step.refused(Refusals.CHANGED);
          }
          ranges.set(index, parts.get(0));
          ranges.addAll(parts.subList(1, parts.size()));
          return Step.OK;
        });
  }

  /** Reads a range to its end, one page after another, and adds each page to {@code parts}. */
  private Step<Step.Ok> read(ScannedRange range, List<ScannedRange> parts) {
    return calls
        .repeat(Refusals::isTransient, deadline, () -> readPage(range, parts))
        .then(rest -> {
          Step<Step.Ok> previous = Step.OK;
          for (ScannedRange each : rest) {
            previous = previous.then(any -> read(each, parts));
          }
          return previous;
        });
  }

  /**
   * Adds the first page of a range to the parts, and returns the rest of the range.
   *
   * <p>Most ranges are ordered by slot, as rows are stored. A range <b>by tuple</b> is ordered by
   * primary key, and has rows of all its slots. If such a range spans several partitions, this
   * method reads nothing, and returns two ranges: the slots of the first partition, and the others.
   */
  private Step<List<ScannedRange>> readPage(ScannedRange range, List<ScannedRange> parts)
      throws RefusedException {
    Routes routes = calls.routes();
    ScanSegment segment = range.firstSegment(routes).orElseThrow(Refusals.RANGE_MOVED::asException);
    SlotRange slots = range.read().range().slots();
    if (segment.keys().isByTuple() && segment.next().isPresent()) {
      int next = segment.next().get().number();
      return Step.done(
          List.of(range.part(slots.first(), next - 1), range.part(next, slots.last())));
    }
    // The scan asks for the present rows: with this moment, the leader confirms that it leads, and
    // reads as of its log's last write.
    Call scan =
        new Call.Scan(
            new Call.Range(segment.keys(), routes.homes(), slots),
            Integer.MAX_VALUE,
            new Call.Moment(HlcTimestamp.MIN, Covers.NOTHING));
    return trips
        .send(
            new OriginPartition(range.region(), segment.partition()), scan, calls.attempt(deadline))
        .map(reply -> {
          Reply.Rows page = (Reply.Rows) reply;
          StoredKeyRange covered = page.covered(segment.keys(), ScanDirection.ASCENDING);
          StoredKeyRange rest = range.read().range().keys().atOrAbove(covered.to());
          parts.add(range.part(range.first(), covered, RowDigests.of(page.rows())));
          // The rest begins in the slot of the last row if the page was full (`cutAfter` is then
          // that row's key), and else in the first slot of the next partition. A range by tuple
          // keeps its slots. There is no rest if the page was not full and no partition follows, or
          // if no keys remain.
          return page
              .cutAfter()
              .flatMap(last -> rest.isByTuple() ? Optional.of(range.first()) : last.slot())
              .or(segment::next)
              .filter(any -> !rest.isEmpty())
              .map(next -> range.part(next, rest, Digest.ZERO))
              .stream()
              .toList();
        });
  }
}
