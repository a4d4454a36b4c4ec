package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.replica.WriteLimits;
import dev.isochrone.zone.partition.rows.JointWrite;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.LockedRange;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.StoredLocks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * What each partition must validate and write for a commit, as routed by one directory. Each read
 * becomes a condition: on the write of the same row if there is one, or else on a <b>check</b>,
 * which is a mutation that writes nothing. {@link Commit} runs the plan.
 *
 * <p>In a commit with two phases, each participant first <b>prepares</b>: it validates and locks
 * its rows. The <b>primary</b> is the participant that commits first, and so keeps the outcome. A
 * commit over regions usually also has a <b>deputy</b>, a participant in another region that keeps
 * the outcome in case the primary's region fails. Such a commit also leaves its writes with the
 * standbys of their homes, as <b>intents</b>, so that an heir can complete them after a failover.
 *
 * @param shares the work of each participant
 * @param deciders the primary and the deputy. The primary is in the coordinator's region if any
 *     participant is
 * @param standbys the writes that each partition of a standby keeps as intents; none without a
 *     deputy
 * @param parents the parent rows of foreign keys that the transaction removes, each with the time
 *     of its search for children. No other commit may have checked the parent since, as that of a
 *     new child does; see {@link RemovedParents}
 * @param mustSurvive whether the commit must wait until it would survive the loss of its region;
 *     see {@link Survival}
 */
record CommitPlan(
    SortedMap<OriginPartition, Share> shares,
    Deciders deciders,
    SortedMap<OriginPartition, List<Mutation>> standbys,
    Map<StoredKey, HlcTimestamp> parents,
    boolean mustSurvive) {
  /** The rows and ranges of one participant. */
  record Share(List<Mutation> mutations, List<Call.RangeRead> ranges) {
    int homeEpoch() {
      return mutations.stream().mapToInt(each -> each.routedBy().homeEpoch()).max().orElse(0);
    }

    long bytesMax() {
      return mutations.stream().mapToLong(Mutation::bytesMax).sum();
    }

    List<Mutation> writes() {
      return mutations.stream().filter(each -> !each.isCheck()).toList();
    }

    private void checkOnlyPresence(Set<StoredKey> keys, Mutation.Effect check) {
      mutations.replaceAll(each ->
          each.isCheck() && keys.contains(each.key())
              ? Mutation.presenceCheck(each.key(), each.routedBy(), check)
              : each);
    }

    /** One written row of each table. */
    Collection<Mutation> samples() {
      Map<Integer, Mutation> byTable = new TreeMap<>();
      writes().forEach(each -> byTable.putIfAbsent(each.key().tableId(), each));
      return byTable.values();
    }
  }

  /**
   * Plans the commit of these reads and writes. Rows that were read but not written get checks, and
   * so do the <b>needed</b> rows, which must only still exist, such as the parents of new children.
   * It reads all payloads, so it must run in {@link PayloadFile#reading}.
   *
   * @param waivesStandbys whether the caller accepts that a failover may tear a commit over
   *     regions. Such a commit has no deputy and no intents, and is faster
   */
  static CommitPlan of(
      Routes routes,
      Reads reads,
      WriteBuffer writes,
      Predicate<Origin> isLocal,
      boolean waivesStandbys,
      Predicate<FormatFeature> isOn)
      throws RefusedException {
    SortedMap<OriginPartition, Share> shares = new TreeMap<>();
    Function<OriginPartition, Share> shareOf =
        partition ->
            shares.computeIfAbsent(
                partition, any -> new Share(new ArrayList<>(), new ArrayList<>()));
    List<StoredKey> unwritten =
        Sets.union(reads.rows().keySet(), reads.needed().keySet()).stream()
            .filter(key -> !writes.contains(key))
            .toList();
    Map<BufferedWrite, Bytes> spilled = writes.readSpilled();
    for (Iterator<BufferedWrite> all = writes.lastWrites(); all.hasNext(); ) {
      BufferedWrite write = all.next();
      LocatedRow row = writes.locate(write, routes);
      shareOf
          .apply(routes.partition(row))
          .mutations()
          .add(
              new Mutation(
                  write.key,
                  Optional.ofNullable(write.isSpilled() ? spilled.get(write) : write.payload),
                  reads.condition(write.key),
                  Routes.routedBy(row),
                  write.target.writtenBy(),
                  Optional.empty(),
                  effect(write, reads, writes)));
    }
    for (StoredKey key : unwritten) {
      LocatedRow row = routes.locate(key);
      shareOf
          .apply(routes.partition(row))
          .mutations()
          .add(Mutation.check(key, reads.condition(key), Routes.routedBy(row)));
    }
    for (ScannedRange range : reads.ranges()) {
      shareOf.apply(range.partition(routes)).ranges().add(range.restated(routes));
    }
    OriginPartition primary =
        shares.keySet().stream()
            .filter(each -> isLocal.test(each.origin()))
            .findFirst()
            .orElse(shares.firstKey());
    Optional<OriginPartition> deputy =
        shares.keySet().stream()
            .filter(each -> !waivesStandbys && !each.origin().equals(primary.origin()))
            .findFirst();
    if (deputy.isEmpty()) {
      checkOnlyPresenceOfParents(routes, reads, shares.values(), isOn);
    }
    for (Mutation check : checksOfStoredLocks(routes, reads, shares.values())) {
      shareOf.apply(routes.partition(routes.locate(check.key()))).mutations().add(check);
    }
    return new CommitPlan(
        shares,
        new Deciders(
            primary,
            deputy,
            routes.homeVersion(),
            deputy.isPresent() && isOn.test(FormatFeature.RULINGS)),
        deputy.isPresent() ? standbys(routes, shares) : Collections.emptySortedMap(),
        reads.parents().searchedAt(),
        Survival.isRequired(routes, shares.values()));
  }

  /**
   * Weakens the checks of rows that need only exist, such as the parents of foreign keys, so that
   * an update of such a row does not fail the commit. Index entries keep their check of the
   * version.
   *
   * <p>This is done only without a deputy. Over regions, a row may have been deleted and inserted
   * again, and a cut could revert that insert, so the version must hold.
   */
  private static void checkOnlyPresenceOfParents(
      Routes routes, Reads reads, Collection<Share> shares, Predicate<FormatFeature> isOn) {
    Set<StoredKey> rows =
        Sets.filter(
            reads.needed().keySet(),
            key -> routes.directory().table(key.tableId()).filter(CommitPlan::isIndex).isEmpty());
    Mutation.Effect check =
        isOn.test(FormatFeature.LOCK_MODES)
            ? Mutation.Effect.KEY_CHECK
            : Mutation.Effect.PRESENCE_CHECK;
    shares.forEach(share -> share.checkOnlyPresence(rows, check));
  }

  /**
   * Checks that no large transaction has a stored lock that conflicts with the commit's rows.
   * Usually the row locks in memory make a commit wait for such a transaction. These checks protect
   * it even if it has lost those locks.
   */
  private static List<Mutation> checksOfStoredLocks(
      Routes routes, Reads reads, Collection<Share> shares) throws RefusedException {
    List<Mutation> checks = new ArrayList<>();
    for (Share share :
        routes.directory().sqlTables().inLoads().isEmpty() ? List.<Share>of() : shares) {
      for (Mutation row : share.mutations()) {
        RowLockMode mode = modeOf(row, routes.table(row.key().tableId()), reads);
        for (LocatedRow lock :
            mode == RowLockMode.NONE
                ? List.<LocatedRow>of()
                : StoredLocks.excluding(routes, row.key(), mode)) {
          checks.add(
              Mutation.check(lock.place().key(), Condition.Absent.ABSENT, Routes.routedBy(lock)));
        }
      }
    }
    return checks;
  }

  /**
   * The lock mode that a mutation amounts to, for finding conflicting stored locks. A plain read
   * needs none while the large transaction's patch is undecided, because the read is then ordered
   * before it. It needs one once the patch is being written, because some of its rows may be
   * written already.
   */
  private static RowLockMode modeOf(Mutation row, TableSpec table, Reads reads) {
    if (!row.isCheck()) {
      return row.removesKey() ? RowLockMode.KEY_WRITE : RowLockMode.WRITE;
    } else if (reads.needed().containsKey(row.key())) {
      return toStore(table, RowLockMode.KEY_SHARE);
    }
    return table.patchedSince().isPresent() ? RowLockMode.SHARE : RowLockMode.NONE;
  }

  /**
   * The mode in which to store a lock that is held in this mode in memory, so that it protects what
   * a commit would check. An index entry needs its whole version protected, not only its key.
   */
  static RowLockMode toStore(TableSpec table, RowLockMode held) {
    return isIndex(table) && held == RowLockMode.KEY_SHARE ? RowLockMode.SHARE : held;
  }

  /**
   * Whether a table is an index. The presence of an index entry is not enough for a commit, because
   * its next version may name another row.
   */
  static boolean isIndex(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.INDEX;
  }

  /**
   * Marks a write as a change of a key in two cases. The transaction has searched for the children
   * of this row as a removed parent, and yet puts the row: a column that children refer to may have
   * changed. Or an update may have moved a row away from this key. In a prepare, a {@code
   * KEY_CHANGE} conflicts with the {@code KEY_CHECK} of a new child, as a deletion does, and a
   * plain {@code WRITE} does not.
   */
  private static Mutation.Effect effect(BufferedWrite write, Reads reads, WriteBuffer writes) {
    StoredKey key = write.key;
    boolean isUpdatedParent = !write.isDeletion() && reads.parents().searchedAt().containsKey(key);
    return isUpdatedParent || writes.formerKeys().contains(key)
        ? Mutation.Effect.KEY_CHANGE
        : Mutation.Effect.WRITE;
  }

  private static SortedMap<OriginPartition, List<Mutation>> standbys(
      Routes routes, SortedMap<OriginPartition, Share> shares) throws RefusedException {
    SortedMap<OriginPartition, List<Mutation>> standbys = new TreeMap<>();
    for (Share share : shares.values()) {
      for (Mutation write : share.writes()) {
        routes
            .standbys(routes.locate(write.key()))
            .forEach(partition ->
                standbys.computeIfAbsent(partition, any -> new ArrayList<>()).add(write));
      }
    }
    return standbys;
  }

  OriginPartition primary() {
    return deciders.primary();
  }

  Share share(OriginPartition partition) {
    return Objects.requireNonNull(shares.get(partition));
  }

  /**
   * Whether one ordinary write command in the only participant's log can validate and write
   * everything. Such a command can check only single rows, so a commit with scanned ranges or
   * removed parents needs a prepare. It must also fit the command's limits.
   */
  boolean isOnePhase() {
    Share only = share(primary());
    return shares.size() == 1
        && only.ranges().isEmpty()
        && parents.isEmpty()
        && only.mutations().size() <= RowCommand.Write.MUTATIONS_MAX
        && only.bytesMax() < WriteLimits.DEFAULT.writeBytesMax() - 1_024;
  }

  /**
   * Whether one {@link JointWrite} can validate and write everything. That is a single log entry
   * for several partitions, so all participants must share one Raft log. Like an ordinary write, it
   * can check neither ranges nor removed parents.
   */
  boolean isJoint(Routes routes) {
    return shares.size() > 1
        && parents.isEmpty()
        && shares.values().stream().allMatch(share -> share.ranges().isEmpty())
        && shares.keySet().stream().map(routes::log).distinct().count() == 1
        && shares.values().stream().mapToLong(Share::bytesMax).sum() < JointWrite.BYTES_MAX;
  }

  JointWrite jointWrite(TransactionId id, SessionSequence session) {
    Map<Integer, List<Mutation>> byPartition = new HashMap<>();
    shares.forEach((partition, share) -> byPartition.put(partition.partition(), share.mutations()));
    return JointWrite.of(id, session, byPartition);
  }

  /** The participants besides the primary. */
  List<OriginPartition> others() {
    return shares.keySet().stream().filter(partition -> !partition.equals(primary())).toList();
  }

  /** The regions of the participants. */
  SortedSet<Origin> regions() {
    SortedSet<Origin> regions = new TreeSet<>();
    shares.keySet().forEach(partition -> regions.add(partition.origin()));
    return regions;
  }

  /** The participants in a region. */
  List<OriginPartition> in(Origin region) {
    return shares.keySet().stream().filter(each -> each.origin().equals(region)).toList();
  }

  /**
   * The command that commits at the primary.
   *
   * @param parts the number of prepares that the primary has got
   * @param prepared the latest time of all prepares
   */
  TransactionCommand.Commit commit(TransactionId id, int parts, HlcTimestamp prepared) {
    return new TransactionCommand.Commit(id, deciders, parts, prepared, others(), hasAllIntents());
  }

  /**
   * Whether every write has an intent at a standby. A write can have intents at several standbys,
   * so the distinct keys of the intents are counted.
   */
  boolean hasAllIntents() {
    return standbys.values().stream().flatMap(List::stream).map(Mutation::key).distinct().count()
        == shares.values().stream().mapToInt(share -> share.writes().size()).sum();
  }

  /**
   * The intents for each partition of a standby. Their parts are numbered across all partitions,
   * because a merge of two partitions joins their intents.
   */
  Map<OriginPartition, List<Call>> intents(TransactionId id) {
    ListMultimap<OriginPartition, Call> parts = LinkedListMultimap.create();
    standbys.forEach((partition, writes) -> {
      for (List<Mutation> some : divide(writes, Mutation::bytesMax)) {
        parts.put(
            partition,
            new Call.Intend(new TransactionCommand.Intent(id, parts.size(), deciders, some)));
      }
    });
    return Multimaps.asMap(parts);
  }

  /**
   * The prepares of a participant, divided into parts that fit a log entry; at least one.
   *
   * @param owner the transaction that holds the locks. It differs from {@code id} if the commit may
   *     be repeated
   * @param awaited the time up to which the participant's standbys must first have its region's
   *     versions
   */
  List<Call.Prepare> prepares(
      TransactionId id, TransactionId owner, OriginPartition partition, HlcTimestamp awaited) {
    Share share = share(partition);
    List<List<Mutation>> rows = divide(share.mutations(), Mutation::bytesMax);
    List<List<Call.RangeRead>> ranges = divide(share.ranges(), CommitPlan::bytesOf);
    long bytes = share.bytesMax() + share.ranges().stream().mapToLong(CommitPlan::bytesOf).sum();
    // Each part takes a round trip, so rows and ranges share one if they fit. Otherwise the parts
    // with ranges follow those with rows.
    int firstWithRanges = bytes <= TransactionCommand.Part.BYTES_MAX ? 0 : rows.size();
    List<Call.Prepare> parts = new ArrayList<>();
    for (int part = 0; part < Math.max(rows.size(), firstWithRanges + ranges.size()); part++) {
      List<Mutation> some = partOf(rows, part);
      List<Call.RangeRead> scanned = partOf(ranges, part - firstWithRanges);
      // The removed parents among these rows. The leader makes sure that no other commit has
      // checked them since their times.
      Map<StoredKey, HlcTimestamp> unchecked = new LinkedHashMap<>();
      for (Mutation row : some) {
        Optional.ofNullable(parents.get(row.key())).ifPresent(at -> unchecked.put(row.key(), at));
      }
      List<LockedRange> locked =
          scanned.stream()
              .map(read -> new LockedRange(read.range().keys(), read.range().homes().homeVersion()))
              .toList();
      parts.add(
          new Call.Prepare(
              new TransactionCommand.Prepare(id, part, deciders, some, locked),
              scanned,
              owner,
              unchecked,
              awaited));
    }
    return parts;
  }

  private static int bytesOf(Call.RangeRead read) {
    return 64 + read.range().keys().from().length() + read.range().keys().to().length();
  }

  private static <T> List<T> partOf(List<List<T>> parts, int number) {
    return (number >= 0 && number < parts.size()) ? parts.get(number) : List.of();
  }

  private static <T> List<List<T>> divide(List<T> all, ToIntFunction<T> size) {
    List<List<T>> parts = new ArrayList<>();
    long bytes = 0;
    for (T next : all) {
      bytes += size.applyAsInt(next);
      if (parts.isEmpty() || bytes > TransactionCommand.Part.BYTES_MAX) {
        parts.add(new ArrayList<>());
        bytes = size.applyAsInt(next);
      }
      parts.get(parts.size() - 1).add(next);
    }
    return parts;
  }
}
