package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.RowDigests;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The reads at one snapshot of a transaction: this class sends them, and remembers what they found,
 * so that the commit can validate it. At READ COMMITTED, a transaction has several snapshots,
 * called <b>views</b>, and each has further {@code Reads} of its own. Not thread-safe.
 *
 * <p>All reads show the rows at one time, the <b>snapshot</b>. It comes from the leaders, and
 * trusts no clock: on first use, each partition names its <b>first time</b>, which covers its
 * acknowledged writes, and is read at that time or later. Asking for such times before a read is a
 * <b>survey</b>. The first read without a lock <b>fixes</b> the snapshot. Each reply has two times:
 * {@code at}, as of which the leader has read, and {@code since}, from which on the rows were as it
 * found them.
 *
 * <p>If a later read finds a version above the snapshot, the snapshot moves forward. For example, a
 * transaction reads Ann's row at time 10, and then finds that Bob's row, in another partition, was
 * written at 12. It asks whether Ann's row is the same at 12. If so, the snapshot becomes 12; if
 * not, the read fails with a conflict. Locked rows are not checked again in this way. The commit
 * checks them, and fails if a lock was lost and the row has changed.
 *
 * <p>A snapshot is <b>pinned</b> in a region once it covers the times of all slots there. No read
 * without a lock in that region moves it then, unless history is missing or rows have come from
 * another home.
 */
final class Reads {

  private static final Refusal UNCHECKED =
      Refusals.conflict(
          "the transaction found a newer row after it had read too many to check them again");

  /** The size of the objects that remember a row. */
  static final int ROW_BYTES = 256;

  /** A page of a scan, and the part of the range that it covers. */
  record Scanned(List<KeyedRow> rows, StoredKeyRange covered, Optional<StoredKey> cutAfter) {}

  private final Calls calls;
  private final RoundTrips trips;

  /**
   * The regions in which the transaction has read. The commit needs them, so that no failover keeps
   * its writes but reverts what it has read.
   */
  private final ReadSources sources;

  /** The version of each row that was read; empty if the row was never written. */
  private final SortedMap<StoredKey, Optional<Version>> rows = new TreeMap<>();

  /** The rows that must still exist at the commit, with the versions that were found. */
  private final SortedMap<StoredKey, Version> needed = new TreeMap<>();

  /** The rows that were read, and that no lock protects. Moving the snapshot checks them again. */
  private final SortedSet<StoredKey> unlocked = new TreeSet<>();

  private final List<ScannedRange> ranges = new ArrayList<>();
  private final Map<Origin, FirstTimes> firstTimes = new TreeMap<>();

  /** The regions in which {@code pin} has tried to pin the snapshot. */
  private final Set<Origin> surveyed = new HashSet<>();

  private final Set<Origin> contended;
  private final RemovedParents parents = new RemovedParents();
  private HlcTimestamp snapshot;
  private HlcTimestamp latest = HlcTimestamp.MIN;
  private long count;
  private long bytes;

  /** False if reads are not remembered; see {@code untracked}. */
  private boolean isTracked = true;

  private boolean isLeased;
  private Predicate<Refusal> isFinal = any -> false;

  /**
   * Begins without reads, at a snapshot of at least {@code notBefore}.
   *
   * @param sources shared by all views of the transaction
   * @param contended the regions in which the first read pins the snapshot; shared, too. If this
   *     snapshot fails to move, it adds the regions that it has read
   */
  Reads(
      Calls calls,
      RoundTrips trips,
      ReadSources sources,
      HlcTimestamp notBefore,
      Set<Origin> contended) {
    this.sources = sources;
    this.contended = contended;
    this.calls = calls;
    this.trips = trips;
    this.snapshot = notBefore;
  }

  /**
   * Reads of tables that can't change. They are not remembered, and their snapshot moves freely.
   */
  static Reads untracked(Calls calls, RoundTrips trips) {
    var sources = new ReadSources(calls, trips, new ConcurrentHashMap<>());
    Reads reads = new Reads(calls, trips, sources, HlcTimestamp.MIN, Set.of());
    reads.isTracked = false;
    return reads;
  }

  boolean isTracked() {
    return isTracked;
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

  /**
   * The earliest time as of which all rows are as they were read: that of the newest version found.
   */
  HlcTimestamp latest() {
    return latest;
  }

  /**
   * The number of rows that were read. Rows above the limit of a transaction are not remembered, so
   * the transaction can then only read.
   */
  long count() {
    return count;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Lets the next read move the snapshot to this time, such as that of a table's load. A snapshot
   * that is not fixed moves at once. A fixed one needs a check of its earlier reads, which the next
   * read makes when it finds {@code latest} above the snapshot.
   */
  void notBefore(HlcTimestamp time) {
    latest = latest.max(time);
    snapshot = isFixed() ? snapshot : snapshot.max(time);
  }

  /** Lets each partition name its time again, so that the next reads see the present. */
  void renew() {
    firstTimes.clear();
  }

  /** Notes a row that must exist at the commit. Another view has found this version of it. */
  void expectPresent(StoredKey key, Version found) {
    if (!rows.containsKey(key) && needed.put(key, found) == null) {
      count++;
      bytes += ROW_BYTES + key.bytes().length();
    }
  }

  /**
   * Runs a get whose rows need only still exist at the commit. The rows that it finds for the first
   * time move from {@code rows} to {@code needed}. Index entries stay, so the commit checks their
   * versions.
   */
  Step<List<Transaction.Row>> locate(List<PlacedKey> keys, Step.Start<List<Transaction.Row>> get) {
    List<Boolean> isNew =
        keys.stream()
            .map(key -> !rows.containsKey(key.stored()) && !CommitPlan.isIndex(key.table()))
            .toList();
    return Step.run(get)
        .map(found -> {
          for (int i = 0; i < keys.size(); i++) {
            StoredKey key = keys.get(i).stored();
            if (isNew.get(i) && found.get(i).document().isPresent() && rows.containsKey(key)) {
              needed.put(key, Objects.requireNonNull(rows.remove(key)).orElseThrow());
            }
          }
          return found;
        });
  }

  /** The rows of which the commit needs only that they still exist, with the versions found. */
  Map<StoredKey, Version> needed() {
    return needed;
  }

  RemovedParents parents() {
    return parents;
  }

  ReadSources sources() {
    return sources;
  }

  /** Whether a read has found no version of the row, not even a deletion. */
  boolean wasNeverWritten(StoredKey key) {
    return Optional.empty().equals(rows.get(key));
  }

  /** Notes that no lock keeps a row as it was read. */
  void onUnlocked(StoredKey key) {
    if (rows.containsKey(key)) {
      unlocked.add(key);
    }
  }

  /**
   * Frees the commit from a row that was read only with a lock. A row that was also read without a
   * lock, or not at all, stays as it is.
   *
   * @param isNeeded whether the row must still exist
   */
  void forget(StoredKey key, boolean isNeeded) {
    if (unlocked.contains(key) || !(rows.containsKey(key) || needed.containsKey(key))) {
      return;
    }
    Optional<Version> version =
        Objects.requireNonNullElse(rows.remove(key), Optional.ofNullable(needed.remove(key)));
    count--;
    bytes -= ROW_BYTES + key.bytes().length();
    version.filter(any -> isNeeded).ifPresent(found -> expectPresent(key, found));
  }

  /** Lets leaders confirm first reads by their leases, instead of asking a majority. */
  void trustLeases() {
    isLeased = calls.isOn(FormatFeature.LEASED_SNAPSHOTS);
  }

  /**
   * Lets reads return these refusals at once, instead of trying again, even if they are transient.
   */
  void giveUpOn(Predicate<Refusal> test) {
    isFinal = test;
  }

  boolean isWorthRepeating(Refusal refusal) {
    return Refusals.isTransient(refusal) && !isFinal.test(refusal);
  }

  /** Reads rows at the snapshot. */
  Step<Map<StoredKey, StoredRow>> get(SortedMap<StoredKey, PlacedKey> keys, TimeLimit deadline) {
    return calls
        .repeatUnlessAway(
            this::isWorthRepeating, deadline, () -> ask(calls.routes().batches(keys), deadline))
        .then(replies -> remember(keys.keySet(), replies, /* isLocked= */ false, deadline));
  }

  /** Takes the newest versions of rows that the transaction has locked. */
  Step<Map<StoredKey, StoredRow>> locked(
      Set<StoredKey> keys, List<Reply.Rows> replies, TimeLimit deadline) throws RefusedException {
    return remember(keys, replies, /* isLocked= */ true, deadline);
  }

  /** Reads the first rows of a range within one partition. */
  Step<Scanned> scan(
      OriginPartition partition,
      Slot first,
      Call.Range range,
      int rowsMax,
      HlcTimestamp at,
      TimeLimit deadline) {
    Call scan = new Call.Scan(range, rowsMax, moment(partition, at));
    return read(List.of(new RoundTrips.Request(partition, scan)), deadline)
        .then(replies -> remember(partition.origin(), first, range, replies.get(0), deadline));
  }

  /**
   * Reads the first rows of several ranges at once. Partitions of one log need no survey: the first
   * reply names their time, and they are asked again only if a write came between the replies.
   *
   * @param partitions all partitions that the scan will read
   * @param scansAt builds the calls of {@link Call.Scan} for a time
   */
  Step<List<Reply.Rows>> scanAll(
      Set<OriginPartition> partitions,
      Function<HlcTimestamp, List<RoundTrips.Request>> scansAt,
      TimeLimit deadline) {
    boolean isOneLog = partitions.stream().map(calls.routes()::log).distinct().count() == 1;
    return survey(isOneLog ? Set.of() : partitions, deadline)
        .then(any -> read(scansAt.apply(timeFor(partitions)), deadline))
        .then(first -> {
          HlcTimestamp at = timeFor(partitions);
          List<RoundTrips.Request> scans = scansAt.apply(at);
          // A page holds from its `since` up to its `at`. If the common time lies outside of that
          // span for any page, all are read again at that time.
          boolean isMixed =
              first.stream().anyMatch(page -> at.isAfter(page.at()) || page.since().isAfter(at));
          return (isMixed ? read(scans, deadline) : Step.done(first))
              .then(pages -> rememberAll(scans, pages, deadline).map(any -> pages));
        });
  }

  private Step<?> rememberAll(
      List<RoundTrips.Request> scans, List<Reply.Rows> pages, TimeLimit deadline) {
    adopt(pages.stream().map(Reply.Rows::at).reduce(HlcTimestamp.MAX, HlcTimestamp::min));
    for (int i = 0; i < scans.size(); i++) {
      Call.Scan scan = (Call.Scan) scans.get(i).call();
      Call.Range covered =
          scan.range().withKeys(pages.get(i).covered(scan.range().keys(), scan.direction()));
      // The slot by which the range finds its partition later: that of its first key or, if its
      // keys have no slots, the first of its slots.
      Slot first =
          new StoredKey(covered.keys().from()).slot().orElse(new Slot(covered.slots().first()));
      addPage(scans.get(i).to().origin(), first, covered, pages.get(i));
    }
    return cover(pages.stream().map(Reply.Rows::since).reduce(latest, HlcTimestamp::max), deadline);
  }

  /**
   * The time at which to read these partitions. If there are several, it first asks one partition
   * of each log for its time, so that no answer is above the returned time. A snapshot that is not
   * fixed yet is first pinned in the contended regions.
   */
  Step<HlcTimestamp> survey(Set<OriginPartition> partitions, TimeLimit deadline) {
    if (!isFixed() && !surveyed.containsAll(contended)) {
      return pin(contended, deadline).then(any -> survey(partitions, deadline));
    } else if (partitions.size() < 2) {
      return Step.done(timeFor(partitions));
    }
    Stream<OriginPartition> unknown =
        partitions.stream().filter(partition -> firstTime(partition).isEmpty());
    return read(RegionSurvey.toLogs(unknown, calls.routes()), deadline)
        .map(any -> timeFor(partitions));
  }

  /** The regions that this snapshot has asked. */
  Set<Origin> regions() {
    return firstTimes.keySet();
  }

  boolean isPinned(Origin region) {
    return firstTimes.containsKey(region) && timesOf(region).areUpTo(snapshot);
  }

  /**
   * Pins the snapshot in those of these regions that answer soon. It asks the leaders of all their
   * slots for their times, and moves the snapshot to the latest one, which may need a check of the
   * earlier reads. A region is not asked if an earlier call has tried it, or if all its slots have
   * named their times already. Below the format level of {@code LOCK_MODES}, nothing is pinned.
   */
  Step<?> pin(Set<Origin> regions, TimeLimit deadline) {
    List<Origin> asked =
        regions.stream()
            .filter(region -> !surveyed.contains(region) && timesOf(region).ofRegion().isEmpty())
            .toList();
    surveyed.addAll(regions);
    if (!calls.isOn(FormatFeature.LOCK_MODES)) {
      return Step.OK;
    }
    return new RegionSurvey(calls, trips)
        .ask(asked)
        .then(replies -> {
          for (int i = 0; i < asked.size(); i++) {
            for (Reply.Rows reply : replies.get(i)) {
              timesOf(asked.get(i)).add(reply.confirmed(), reply.at());
            }
          }
          return moveTo(
              regions.stream()
                  .flatMap(region -> timesOf(region).ofRegion().stream())
                  .reduce(snapshot, HlcTimestamp::max),
              deadline);
        });
  }

  private FirstTimes timesOf(Origin region) {
    return firstTimes.computeIfAbsent(region, any -> new FirstTimes());
  }

  private Optional<HlcTimestamp> firstTime(OriginPartition partition) {
    return timesOf(partition.origin()).of(partition.partition());
  }

  private HlcTimestamp timeFor(Set<OriginPartition> partitions) {
    return partitions.stream()
        .map(partition -> firstTime(partition).orElse(snapshot))
        .reduce(snapshot, HlcTimestamp::max);
  }

  private Step<List<Reply.Rows>> ask(List<Routes.Batch> batches, TimeLimit deadline) {
    Set<OriginPartition> partitions =
        new TreeSet<>(Lists.transform(batches, Routes.Batch::partition));
    return survey(partitions, deadline)
        .then(at -> read(batches.stream().map(batch -> request(batch, at)).toList(), deadline));
  }

  private RoundTrips.Request request(Routes.Batch batch, HlcTimestamp at) {
    return new RoundTrips.Request(
        batch.partition(),
        new Call.Get(
            batch.keys(), moment(batch.partition(), at), calls.routes().lastPatch(batch.keys())));
  }

  Call.Moment moment(OriginPartition partition, HlcTimestamp at) {
    Call.Moment moment = timesOf(partition.origin()).moment(partition.partition(), at);
    return (isLeased && moment.isFirst())
        ? new Call.Moment(at, Call.Moment.Covers.NOTHING_LEASED)
        : moment;
  }

  private Step<List<Reply.Rows>> read(List<RoundTrips.Request> requests, TimeLimit deadline) {
    return trips.sendAll(requests, deadline).map(replies -> noteTimes(requests, replies));
  }

  private List<Reply.Rows> noteTimes(List<RoundTrips.Request> requests, List<Reply> replies) {
    List<Reply.Rows> all = replies.stream().map(Reply.Rows.class::cast).toList();
    for (int i = 0; i < all.size(); i++) {
      Origin region = requests.get(i).to().origin();
      timesOf(region).add(all.get(i).confirmed(), all.get(i).at());
      sources.add(region, all.get(i).since());
    }
    return all;
  }

  /** Raises a snapshot that is not fixed yet above the writes of partitions that it will read. */
  Step<HlcTimestamp> prepare(Set<OriginPartition> partitions, TimeLimit deadline) {
    return survey(partitions, deadline)
        .map(at -> {
          adopt(at);
          return snapshot;
        });
  }

  /**
   * Notes the ranges that a fragment has read, which is a part of a query that has run at a
   * partition. Each range comes with a digest, a checksum of its rows, by which it can be checked
   * again. A reply without digests can't be checked again, so it counts as more rows than the limit
   * allows.
   */
  Step<?> remember(Origin region, HomesVersion homes, Reply.Computed reply, TimeLimit deadline) {
    timesOf(region).add(reply.confirmed(), reply.at());
    sources.add(region, reply.since());
    adopt(reply.at());
    if (hasRoomFor(
        reply.covered().isEmpty()
            ? TransactionLimits.ROWS_MAX + 1
            : Math.max(reply.covered().size(), reply.rowsRead()))) {
      reply
          .covered()
          .forEach(each ->
              addRange(region, each.first(), new Call.Range(each.keys(), homes), each.digest()));
    }
    return cover(reply.since(), deadline);
  }

  /**
   * Takes over the snapshot of a {@link DirectSnapshot}, at the earliest time for which its reads
   * hold. The caller then adds those reads with {@code addRows} and {@code addPage}.
   */
  void continueAfter(Origin region, Reply.Rows ofLeader, HlcTimestamp since) {
    timesOf(region).add(ofLeader.confirmed(), ofLeader.at());
    snapshot = ofLeader.at().max(since);
    latest = since;
  }

  void addRows(List<StoredKey> keys, Reply.Rows reply) {
    keys.forEach(key -> rows.putIfAbsent(key, Optional.empty()));
    reply.rows().forEach(row -> rows.put(row.key(), Optional.of(row.row().version())));
    unlocked.addAll(keys);
    count += keys.size();
    bytes += (long) keys.size() * ROW_BYTES;
  }

  void addPage(Origin region, Slot first, Call.Range covered, Reply.Rows page) {
    if (hasRoomFor(Math.max(1, page.rows().size()))) {
      addRange(region, first, covered, RowDigests.of(page.rows()));
    }
  }

  private void addRange(Origin region, Slot first, Call.Range range, Digest digest) {
    ranges.add(new ScannedRange(region, first, new Call.RangeRead(range, digest)));
    bytes += ROW_BYTES + range.keys().from().length() + range.keys().to().length();
  }

  /** Takes the time of a read as the snapshot, unless an earlier read has fixed the snapshot. */
  private void adopt(HlcTimestamp readAt) {
    snapshot = isFixed() ? snapshot : readAt;
  }

  /**
   * Whether there are reads without locks, so that moving the snapshot needs a check. Above the
   * limit of rows, reads are no longer remembered, so there may be such reads as well.
   */
  boolean isFixed() {
    return !unlocked.isEmpty() || !ranges.isEmpty() || count > TransactionLimits.ROWS_MAX;
  }

  /** Adds rows to the count, and returns whether they should be remembered. */
  private boolean hasRoomFor(long more) {
    count += isTracked ? more : 0;
    return isTracked && count <= TransactionLimits.ROWS_MAX;
  }

  /**
   * Notes the versions that a get or a lock has found, and moves the snapshot up to the newest of
   * them. A read without locks first sets a snapshot that is not fixed yet to the earliest time of
   * its replies. A row that so far only had to exist moves from {@code needed} to {@code rows}, and
   * is not counted twice.
   */
  private Step<Map<StoredKey, StoredRow>> remember(
      Set<StoredKey> keys, List<Reply.Rows> replies, boolean isLocked, TimeLimit deadline)
      throws RefusedException {
    if (!isLocked) {
      adopt(replies.stream().map(Reply.Rows::at).reduce(HlcTimestamp.MAX, HlcTimestamp::min));
    }
    Map<StoredKey, StoredRow> found = new HashMap<>();
    replies.forEach(reply -> reply.rows().forEach(row -> found.put(row.key(), row.row())));
    for (StoredKey key : keys) {
      Optional<Version> version = Optional.ofNullable(found.get(key)).map(StoredRow::version);
      // Fails if the row has another version than at its first read, or is needed and has vanished.
      if (rows.containsKey(key) ? !rows.get(key).equals(version) : isGone(key, found)) {
        throw Refusals.CHANGED.asException();
      } else if (!rows.containsKey(key) && hasRoomFor(needed.containsKey(key) ? 0 : 1)) {
        rows.put(key, version);
        needed.remove(key);
        bytes += ROW_BYTES + key.bytes().length();
        if (!isLocked) {
          unlocked.add(key);
        }
      }
    }
    latest = replies.stream().map(Reply.Rows::since).reduce(latest, HlcTimestamp::max);
    return (isLocked ? moveTo(latest, deadline) : cover(latest, deadline)).map(any -> found);
  }

  private boolean isGone(StoredKey key, Map<StoredKey, StoredRow> found) {
    StoredRow row = found.get(key);
    return needed.containsKey(key) && (row == null || RecordCodec.isTombstone(row.record()));
  }

  private Step<Scanned> remember(
      Origin region, Slot first, Call.Range range, Reply.Rows page, TimeLimit deadline) {
    adopt(page.at());
    StoredKeyRange covered = page.covered(range.keys(), ScanDirection.ASCENDING);
    addPage(region, first, range.withKeys(covered), page);
    return cover(page.since(), deadline)
        .map(any -> new Scanned(page.rows(), covered, page.cutAfter()));
  }

  /**
   * Moves the snapshot forward if a read without locks has found a later version. If that fails
   * although the snapshot is pinned everywhere, the refusal says that the snapshot is too old. A
   * pinned snapshot does not move for ordinary writes, so a leader must have lacked the history to
   * read at it, or rows have come from another home.
   */
  private Step<?> cover(HlcTimestamp since, TimeLimit deadline) {
    latest = latest.max(since);
    return latest.isAfter(snapshot) && regions().stream().allMatch(this::isPinned)
        ? moveTo(latest, deadline).mapRefusal(any -> Refusals.SNAPSHOT_TOO_OLD)
        : moveTo(latest, deadline);
  }

  /**
   * Moves the snapshot forward to this time. Refused with a conflict unless all earlier reads
   * without locks would find the same at that time. After a failure, the regions that were read
   * count as contended, so that the transaction's next snapshots are pinned there from their start.
   */
  private Step<?> moveTo(HlcTimestamp time, TimeLimit deadline) {
    boolean isCovered = !time.isAfter(snapshot) || !isFixed();
    snapshot = snapshot.max(time);
    if (isCovered) {
      return Step.OK;
    }
    Step<?> checked =
        count > TransactionLimits.ROWS_MAX
            ? Step.refused(UNCHECKED)
            : calls.repeat(
                Refusals::isTransient,
                deadline,
                () ->
                    followSplits(deadline)
                        .then(any -> trips.sendAll(rechecks(unlocked), deadline)));
    return checked.mapRefusal(refusal -> {
      contended.addAll(regions());
      return Refusals.asConflict(refusal);
    });
  }

  /**
   * Moves the snapshot to the present. Refused unless all rows are as they were read, here also the
   * locked ones. It takes two rounds: it asks one partition of each log for its present time, and
   * then checks all rows and ranges at the latest of these times. {@code rechecks} is called twice,
   * because the first call only names the partitions, and the second must have the new snapshot.
   */
  Step<?> validate(TimeLimit deadline) {
    SortedSet<StoredKey> keys = new TreeSet<>(rows.keySet());
    keys.addAll(unlocked);
    renew();
    return followSplits(deadline)
        .then(any ->
            read(
                RegionSurvey.toLogs(
                    rechecks(keys).stream().map(RoundTrips.Request::to), calls.routes()),
                deadline))
        .then(times -> {
          snapshot = times.stream().map(Reply.Rows::at).reduce(snapshot, HlcTimestamp::max);
          return trips.sendAll(rechecks(keys), deadline);
        });
  }

  /** Refused unless these rows are still as they were read. The snapshot stays where it is. */
  Step<?> validateOnly(Set<StoredKey> keys, TimeLimit deadline) {
    Reads some = untracked(calls, trips);
    keys.forEach(key -> some.rows.put(key, Objects.requireNonNull(rows.get(key))));
    return some.validate(deadline);
  }

  /** Divides the scanned ranges after a split, so that each lies in one partition again. */
  Step<?> followSplits(TimeLimit deadline) {
    return new SplitRanges(calls, trips, deadline).divide(ranges);
  }

  /** Whether a split has spread a scanned range over several partitions. */
  boolean hasSplitRanges() {
    return ranges.stream().anyMatch(range -> range.isCut(calls.routes()));
  }

  /** The calls that confirm these rows and all scanned ranges at the present snapshot. */
  private List<RoundTrips.Request> rechecks(SortedSet<StoredKey> keys) throws RefusedException {
    Routes routes = calls.routes();
    List<RoundTrips.Request> rechecks = new ArrayList<>();
    for (Routes.Batch batch : routes.batches(keys)) {
      List<Mutation> checks = new ArrayList<>();
      for (StoredKey key : batch.keys()) {
        Mutation.RoutedBy by = Routes.routedBy(routes.locate(key));
        checks.add(
            needed.containsKey(key)
                ? Mutation.presenceCheck(key, by, Mutation.Effect.PRESENCE_CHECK)
                : Mutation.check(key, condition(key), by));
      }
      rechecks.add(
          new RoundTrips.Request(batch.partition(), new Call.Recheck(checks, List.of(), snapshot)));
    }
    SortedMap<OriginPartition, List<Call.RangeRead>> byPartition = new TreeMap<>();
    for (ScannedRange range : ranges) {
      byPartition
          .computeIfAbsent(range.partition(routes), any -> new ArrayList<>())
          .add(range.restated(routes));
    }
    for (Map.Entry<OriginPartition, List<Call.RangeRead>> all : byPartition.entrySet()) {
      for (List<Call.RangeRead> some : Lists.partition(all.getValue(), Routes.KEYS_PER_CALL / 2)) {
        rechecks.add(
            new RoundTrips.Request(all.getKey(), new Call.Recheck(List.of(), some, snapshot)));
      }
    }
    return rechecks;
  }

  /** The condition that a row is as it was read; none if it was not read. */
  Condition condition(StoredKey key) {
    if (needed.containsKey(key)) {
      return new Condition.IsVersion(needed.get(key));
    }
    return rows.containsKey(key) ? Condition.on(rows.get(key)) : Condition.None.NONE;
  }
}
