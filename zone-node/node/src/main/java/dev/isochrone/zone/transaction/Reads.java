package dev.isochrone.zone.transaction;

import com.google.common.collect.Lists;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The reads of one transaction: it makes them, and remembers what they found. Not thread-safe.
 *
 * <p>All reads show the rows at one time, the <b>snapshot</b>. On first use, each partition names a
 * time that covers its acknowledged writes, and is read at that time or later. If a read finds a
 * version above the snapshot, the snapshot moves forward, unless earlier reads have changed by
 * then. So a transaction never sees a state that has not existed, and trusts no clock.
 */
final class Reads {
  static final Refusal TOO_MUCH =
      Refusal.of(RefusalCode.TOO_LARGE, "the rows have more than 2 MiB; get fewer at once");

  /** The size of the objects that remember a row. */
  static final int ROW_BYTES = 256;

  /** So many of the longest keys fit into a message. */
  private static final int KEYS_PER_CALL = 512;

  /**
   * A range that was scanned in a region.
   *
   * @param first the slot at which the range begins
   */
  record ScannedRange(Origin region, Slot first, Call.RangeRead read) {}

  /** A page of a scan, and the part of the range that it covers. */
  record Scanned(List<KeyedRow> rows, StoredKeyRange covered, Optional<StoredKey> cutAfter) {}

  private final Calls calls;
  private final RoundTrips trips;

  /** The version of each row that was read; empty if the row was never written. */
  private final SortedMap<StoredKey, Optional<Version>> rows = new TreeMap<>();

  private final SortedSet<StoredKey> unlocked = new TreeSet<>();
  private final List<ScannedRange> ranges = new ArrayList<>();
  private final Map<OriginPartition, HlcTimestamp> firstTimes = new HashMap<>();
  private HlcTimestamp snapshot;
  private HlcTimestamp latest = HlcTimestamp.MIN;
  private long count;
  private long bytes;

  /** The snapshot is at least {@code notBefore}. */
  Reads(Calls calls, RoundTrips trips, HlcTimestamp notBefore) {
    this.calls = calls;
    this.trips = trips;
    this.snapshot = notBefore;
  }

  SortedMap<StoredKey, Optional<Version>> rows() {
    return rows;
  }

  List<ScannedRange> ranges() {
    return ranges;
  }

  HlcTimestamp snapshot() {
    return snapshot;
  }

  /** The time of the latest version that was read. */
  HlcTimestamp latest() {
    return latest;
  }

  /**
   * The rows that were read. Above the limit they are not remembered, so the transaction can only
   * read.
   */
  long count() {
    return count;
  }

  long bytes() {
    return bytes;
  }

  /** Reads rows at the snapshot. */
  Step<Map<StoredKey, StoredRow>> get(SortedSet<StoredKey> keys, TimeLimit deadline) {
    Step<List<Reply>> replies =
        calls.repeat(
            Refusals::isTransient,
            deadline,
            () -> {
              SortedMap<OriginPartition, List<StoredKey>> groups = calls.routes().group(keys);
              return survey(groups.keySet(), deadline)
                  .then(
                      at ->
                          Step.all(
                                  groups.entrySet().stream()
                                      .flatMap(
                                          group ->
                                              Lists.partition(group.getValue(), KEYS_PER_CALL)
                                                  .stream()
                                                  .map(
                                                      some ->
                                                          trips.send(
                                                              group.getKey(),
                                                              new Call.Get(
                                                                  some, moment(group.getKey(), at)),
                                                              calls.attempt(deadline)))))
                              .map(
                                  all ->
                                      noteFirstTimes(
                                          groups.firstKey().origin(), groups.size() == 1, all)));
            });
    return replies.then(
        all -> {
          List<Reply.Rows> found = all.stream().map(Reply.Rows.class::cast).toList();
          adopt(found.stream().map(Reply.Rows::at).reduce(HlcTimestamp.MAX, HlcTimestamp::min));
          return remember(
              keys,
              found.stream().flatMap(each -> each.rows().stream()).toList(),
              /* isLocked= */ false,
              deadline);
        });
  }

  /** Takes the newest versions of rows that the transaction has locked. */
  Step<Map<StoredKey, StoredRow>> locked(
      List<StoredKey> keys, List<KeyedRow> found, TimeLimit deadline) throws RefusedException {
    return remember(keys, found, /* isLocked= */ true, deadline);
  }

  /** Reads the first rows of a range within one partition. */
  Step<Scanned> scan(
      OriginPartition partition,
      Slot first,
      Call.Range range,
      int rowsMax,
      HlcTimestamp at,
      TimeLimit deadline) {
    return trips
        .send(
            partition,
            new Call.Scan(range, rowsMax, moment(partition, at)),
            calls.attempt(deadline))
        .then(
            reply -> {
              Reply.Rows page = noteFirstTimes(partition.origin(), (Reply.Rows) reply);
              StoredKeyRange covered =
                  page.cutAfter()
                      .map(last -> range.keys().below(range.keys().after(last).from()))
                      .orElse(range.keys());
              adopt(page.at());
              if (hasRoomFor(Math.max(1, page.rows().size()))) {
                ranges.add(
                    new ScannedRange(
                        partition.origin(),
                        first,
                        new Call.RangeRead(
                            new Call.Range(covered, range.homes()), digest(page.rows()))));
                bytes += ROW_BYTES + covered.from().length() + covered.to().length();
              }
              return cover(page.rows(), deadline)
                  .map(any -> new Scanned(page.rows(), covered, page.cutAfter()));
            });
  }

  /**
   * The time at which to read these partitions. If they are several, it asks one partition of each
   * log first, so that no answer is above the snapshot.
   */
  Step<HlcTimestamp> survey(Set<OriginPartition> partitions, TimeLimit deadline) {
    Map<OriginPartition, OriginPartition> byLog = new TreeMap<>();
    for (OriginPartition partition : partitions) {
      if (partitions.size() > 1 && !firstTimes.containsKey(partition)) {
        byLog.putIfAbsent(calls.routes().log(partition), partition);
      }
    }
    List<OriginPartition> asked = List.copyOf(byLog.values());
    Call first = new Call.Get(List.of(), new Call.Moment(HlcTimestamp.MIN, /* isFirst= */ true));
    return Step.all(
            asked.stream().map(partition -> trips.send(partition, first, calls.attempt(deadline))))
        .map(
            replies -> {
              for (int i = 0; i < asked.size(); i++) {
                Reply.Rows unused =
                    noteFirstTimes(asked.get(i).origin(), (Reply.Rows) replies.get(i));
              }
              return partitions.stream()
                  .map(each -> firstTimes.getOrDefault(each, snapshot))
                  .reduce(snapshot, HlcTimestamp::max);
            });
  }

  private Call.Moment moment(OriginPartition partition, HlcTimestamp at) {
    return new Call.Moment(at, !firstTimes.containsKey(partition));
  }

  private List<Reply> noteFirstTimes(Origin region, boolean isOnePartition, List<Reply> replies) {
    if (isOnePartition) {
      replies.forEach(reply -> noteFirstTimes(region, (Reply.Rows) reply));
    }
    return replies;
  }

  @CanIgnoreReturnValue
  private Reply.Rows noteFirstTimes(Origin region, Reply.Rows reply) {
    reply
        .confirmed()
        .forEach(
            partition ->
                firstTimes.putIfAbsent(new OriginPartition(region, partition), reply.at()));
    return reply;
  }

  /** The first read without a lock fixes the snapshot. */
  private void adopt(HlcTimestamp readAt) {
    snapshot = isFixed() ? snapshot : readAt;
  }

  private boolean isFixed() {
    return !unlocked.isEmpty() || !ranges.isEmpty() || count > Transaction.ROWS_MAX;
  }

  private boolean hasRoomFor(int more) {
    count += more;
    return count <= Transaction.ROWS_MAX;
  }

  private Step<Map<StoredKey, StoredRow>> remember(
      Collection<StoredKey> keys, List<KeyedRow> found, boolean isLocked, TimeLimit deadline)
      throws RefusedException {
    Map<StoredKey, StoredRow> byKey = new HashMap<>();
    found.forEach(row -> byKey.put(row.key(), row.row()));
    for (StoredKey key : keys) {
      Optional<Version> version = Optional.ofNullable(byKey.get(key)).map(StoredRow::version);
      if (rows.containsKey(key) && !rows.get(key).equals(version)) {
        throw Refusals.CHANGED.asException();
      } else if (!rows.containsKey(key) && hasRoomFor(1)) {
        rows.put(key, version);
        bytes += ROW_BYTES + key.bytes().length();
        if (!isLocked) {
          unlocked.add(key);
        }
      }
    }
    return cover(found, deadline).map(any -> byKey);
  }

  /** Moves the snapshot to the latest of these versions, if that is above it. */
  private Step<Step.Ok> cover(List<KeyedRow> found, TimeLimit deadline) throws RefusedException {
    for (KeyedRow row : found) {
      latest = latest.max(decode(row.key(), row.row()).time());
    }
    if (!latest.isAfter(snapshot) || !isFixed()) {
      snapshot = snapshot.max(latest);
      return Step.OK;
    } else if (count > Transaction.ROWS_MAX) {
      throw Refusals.conflict(
              "the transaction found a newer row after it had read too many to check them again")
          .asException();
    }
    return calls
        .repeat(Refusals::isTransient, deadline, () -> recheck(deadline))
        // The reads are remembered already, so the transaction can't go on without this check.
        .orElse(refusal -> Step.refused(Refusals.conflict(refusal.message())))
        .map(
            any -> {
              snapshot = latest;
              return Step.Ok.OK;
            });
  }

  private Step<List<Reply>> recheck(TimeLimit deadline) throws RefusedException {
    Routes routes = calls.routes();
    List<Map.Entry<OriginPartition, Call>> rechecks = new ArrayList<>();
    for (Map.Entry<OriginPartition, List<StoredKey>> group : routes.group(unlocked).entrySet()) {
      for (List<StoredKey> some : Lists.partition(group.getValue(), KEYS_PER_CALL)) {
        List<Mutation> checks = new ArrayList<>();
        for (StoredKey key : some) {
          checks.add(Mutation.check(key, condition(key), Routes.routedBy(routes.locate(key))));
        }
        rechecks.add(Map.entry(group.getKey(), new Call.Recheck(checks, List.of(), latest)));
      }
    }
    for (ScannedRange range : ranges) {
      rechecks.add(
          Map.entry(
              routes.partition(range), new Call.Recheck(List.of(), List.of(range.read()), latest)));
    }
    return Step.all(
        rechecks.stream()
            .map(each -> trips.send(each.getKey(), each.getValue(), calls.attempt(deadline))));
  }

  /** The condition that a row is as it was read; none if it was not read. */
  Condition condition(StoredKey key) {
    return rows.containsKey(key) ? Condition.on(rows.get(key)) : Condition.None.NONE;
  }

  /** A digest of the keys and versions of rows, in any order. */
  static Digest digest(List<KeyedRow> rows) {
    Digest digest = Digest.ZERO;
    for (KeyedRow row : rows) {
      digest =
          digest.plus(Digest.of(new RowKey(row.key(), row.row().version()).encode(), Bytes.EMPTY));
    }
    return digest;
  }

  static RowVersion decode(StoredKey key, StoredRow row) throws RefusedException {
    try {
      return RecordCodec.decode(key, row.record());
    } catch (FormatException e) {
      throw Scan.corrupt().asException();
    }
  }
}
