package dev.isochrone.zone.sql;

import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.ObjectDefinition.Entries;
import dev.isochrone.sql.store.Snapshot;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.ScannedHomes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The snapshot of a <b>weak</b> transaction, which reads this region's copies instead of asking the
 * homes. Not thread-safe.
 *
 * <p>Copies lag by different amounts, so a row and its index entries agree only if they are read as
 * of the same moment. A statement therefore first <b>announces</b> the tables and indexes that it
 * may read. This class chooses a moment that their copies can serve, and tells which indexes the
 * statement can use at that moment. It judges by the replicas of this node; each read checks again.
 * A <b>span</b> is the range of moments that replicas can serve, from their floor to their safe
 * time.
 *
 * <p>An eventual read gets a moment only if it needs one, and a new one for each statement. Other
 * levels keep their first moment.
 */
final class LocalCopies implements Snapshot {
  /** A copy that is further behind is not recent, and a statement avoids it if it can. */
  private static final Duration LAG_MAX = Duration.ofSeconds(5);

  private final StoreContext context;
  private final Moments moments;

  /** Does the transaction's reads of the copies, and keeps the chosen moment. */
  private final PlainRows plain;

  private final ReadLevel level;
  private final boolean isSingleStatement;

  /** The rows that the statement has announced, by the ids of their tables. */
  private final Map<Integer, List<ScanRange>> announced = new HashMap<>();

  /** Whether each index can be used, by its id. A statement must get the same answer each time. */
  private final Map<Integer, Boolean> usable = new HashMap<>();

  // Since when the rows of the announced tables with home_of are in their parents' homes: when the
  // foreign key last became valid, and when the last moves of rows became visible. Each is the
  // latest time of all these tables; see HomeTies.
  private HlcTimestamp validatedAt = HlcTimestamp.MIN;
  private HlcTimestamp publishedAt = HlcTimestamp.MIN;

  LocalCopies(StoreContext context, PlainRows plain, StoreTransaction.Options options) {
    this.context = context;
    this.moments = context.gateway().moments();
    this.plain = plain;
    this.level = options.level();
    this.isSingleStatement = options.isSingleStatement();
  }

  @Override
  public Optional<HlcTimestamp> moment() {
    return level.moment().or(plain::moment);
  }

  /**
   * The moment at which fragments, the parts of a plan that run at the partitions, read; MAX for
   * the newest versions.
   */
  HlcTimestamp readAt() {
    return moment().orElse(HlcTimestamp.MAX);
  }

  void nextStatement() {
    if (level.equals(ReadLevel.EVENTUAL)) {
      usable.clear();
      plain.setMoment(Optional.empty());
    }
  }

  /**
   * Notes the rows that a statement may read, and chooses a moment unless there is one. If {@code
   * isSuitable} then rejects the moment, the previous choice returns.
   */
  @Override
  public boolean announce(Map<TableSpec, List<ScanRange>> wanted, BooleanSupplier isSuitable) {
    Map<TableSpec, List<ScanRange>> reads = context.possible(wanted);
    Optional<HlcTimestamp> before = plain.moment();
    usable.clear();
    reads.forEach((table, ranges) -> announced.put(table.id(), ranges));
    for (TableSpec table : reads.keySet()) {
      validatedAt = validatedAt.max(HomeTies.validatedAt(table));
      publishedAt =
          publishedAt.max(HomeTies.publishedAt(table, context.node().clock().offsetMax()));
    }
    if (moment().isEmpty()) {
      plain.setMoment(
          level.equals(ReadLevel.EVENTUAL)
              ? chooseIfNeeded(reads.keySet())
              : choose(reads.keySet()));
    }
    boolean holds = isSuitable.getAsBoolean();
    if (!holds) {
      plain.setMoment(before);
    }
    return holds;
  }

  /**
   * Chooses the moment of an eventual read; empty to read the newest versions. Only indexes and
   * tables with a locality need a moment: the newest versions can show a row under both or neither
   * of its old and new index entry or home.
   *
   * <p>Even these get none if one of the tables has no local past, if partitions of other nodes may
   * be far behind, or if there is no recent moment that all copies can serve. An index that is not
   * recent is left out of the choice, so that it does not hold the tables back. The moment is the
   * latest one that the rest can serve.
   */
  private Optional<HlcTimestamp> chooseIfNeeded(Set<TableSpec> reads) {
    if (reads.stream()
            .noneMatch(table -> isIndex(table) || ObjectDefinition.rowHomesOf(table).isPresent())
        || !reads.stream().allMatch(this::hasPast)
        || mayLagUnseen()) {
      return Optional.empty();
    }
    return reads.stream()
        .filter(table -> !isIndex(table) || isRecent(span(table)))
        .map(this::span)
        .reduce(Moments.Span::intersect)
        .filter(this::isRecent)
        .map(Moments.Span::safe);
  }

  /**
   * Whether partitions that this node can't see may be far behind. A region that is away can leave
   * a transaction undecided in a partition that only other nodes have.
   */
  private boolean mayLagUnseen() {
    return replicas().anyMatch(Optional::isEmpty)
        && context.directory().regions().keySet().stream()
            .anyMatch(context.node().clockProber().regions()::isAway);
  }

  /**
   * Chooses the moment for other levels than eventual: the least safe time of the tables, but not
   * before any table was loaded. If the level does not allow that age, it chooses the present.
   */
  private Optional<HlcTimestamp> choose(Set<TableSpec> reads) {
    HlcTimestamp loaded =
        reads.stream()
            .filter(table -> !isIndex(table))
            .map(table -> table.load().loadedAt())
            .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
    return reads.stream()
        .filter(this::hasPast)
        .flatMap(this::safeTimes)
        .reduce(HlcTimestamp::min)
        .map(loaded::max)
        .map(safe -> level.allows(moments.age(safe)) ? safe : context.node().clock().now());
  }

  /**
   * The safe times of what a table's reads may need. In a transaction of several statements all
   * homes count, because later statements keep the moment.
   *
   * <p>If this node's replicas are recent, their safe time is the answer. Otherwise an index gives
   * none, so that it does not hold the moment back. For a table, the method then reads a row of
   * each range, to learn the safe time of whichever replica serves it.
   */
  private Stream<HlcTimestamp> safeTimes(TableSpec table) {
    List<ScanRange> ranges = isSingleStatement ? rangesOf(table) : List.of(ScanRange.ALL);
    Moments.Span span = isIndex(table) ? span(table) : span(table, homes(table, ranges));
    if (isRecent(span)) {
      return Stream.of(span.safe());
    }
    return isIndex(table)
        ? Stream.empty()
        : ranges.stream().distinct().map(range -> plain.safeTime(table, range));
  }

  /** The moment never moves. */
  @Override
  public boolean pin(Supplier<Set<Region>> homes) {
    return true;
  }

  @Override
  public void pinAll(boolean isLocal) {}

  @Override
  public boolean isLagging(TableSpec table, ScanRange range) {
    return !isRecent(span(table, context.homes(table, range)));
  }

  /**
   * Whether the table is read at the chosen moment, and that moment is late enough that rows with
   * {@code home_of} are in their parents' homes: it is certainly after their foreign keys became
   * valid, and not before the last moves of rows became visible.
   */
  @Override
  public boolean covers(TableSpec table) {
    return hasMomentFor(table) && isAfter(validatedAt) && !publishedAt.isAfter(readAt());
  }

  /**
   * Whether there is a moment, the table has a local past, and no rule of the table, such as its
   * window of history, excludes the moment.
   */
  private boolean hasMomentFor(TableSpec table) {
    return moment().isPresent()
        && context.hasCopy(table)
        && Moments.check(table).isEmpty()
        && moments.check(table, moment()).isEmpty();
  }

  /**
   * Whether the statement must avoid an index. It may use one only if the index was filled before
   * the moment, and its local copy can serve the moment.
   */
  @Override
  public boolean isBeforeIndex(TableSpec index) {
    return !usable.computeIfAbsent(
        index.id(),
        any ->
            hasMomentFor(index)
                && isAnnounced(index)
                && Entries.fillOf(index).filter(this::isAfter).isPresent()
                && hasEntries(index));
  }

  /**
   * Whether the moment is certainly after a time in a definition. The leaders' clocks may have been
   * ahead of the clock that gave that time.
   */
  private boolean isAfter(HlcTimestamp defined) {
    return readAt().millis() - defined.millis() > context.node().clock().offsetMax().toMillis();
  }

  /**
   * Whether the local copy of an index can serve the moment. If the table's reads need all homes
   * that the index depends on, the statement waits for these homes anyway. The index may then still
   * have to catch up, and only its floor matters. Otherwise it must be able to serve the moment
   * now.
   */
  private boolean hasEntries(TableSpec index) {
    Moments.Span span = span(index);
    return homes(ownerOf(index)).containsAll(homes(index))
        ? !span.floor().isAfter(readAt())
        : span.canServe(readAt());
  }

  /**
   * Whether a fragment can run on the local copy. Unlike a plain read, a fragment can't turn to the
   * home if the copy can't serve it. So the table must be announced, and this node's replicas must
   * be able to serve the moment now. Only an eventual read may do without a moment, and reads the
   * newest versions.
   */
  boolean canCompute(TableSpec table) {
    return FormatFeature.WEAK_READS.isOn(context.node().formatLevel())
        && (moment().isPresent() || level.equals(ReadLevel.EVENTUAL))
        && hasPast(table)
        && isAnnounced(table)
        && span(table).canServe(readAt());
  }

  /**
   * Whether a span can serve its own safe time, and that time is young enough for both {@code
   * LAG_MAX} and the read level.
   */
  private boolean isRecent(Moments.Span span) {
    Duration age = moments.age(span.safe());
    return span.canServe(span.safe()) && age.compareTo(LAG_MAX) <= 0 && level.allows(age);
  }

  /**
   * The moments that this node's replicas can serve for the announced rows. An index is limited by
   * its table, too, whose history may have been purged.
   */
  private Moments.Span span(TableSpec table) {
    Set<Region> homes = homes(table);
    return isIndex(table)
        ? span(table, homes).intersect(span(ownerOf(table), homes))
        : span(table, homes);
  }

  private Moments.Span span(TableSpec planned, Set<Region> homes) {
    Directory directory = context.directory();
    var rows = Moments.Rows.in(directory, directory.table(planned.id()).orElse(planned), homes);
    return replicas()
        .flatMap(Optional::stream)
        .map(replica -> moments.span(rows, replica))
        .reduce(Moments.Span::intersect)
        .orElse(Moments.Span.NONE);
  }

  /** For each partition of the region, the replica of this node. */
  private Stream<Optional<PartitionReplica>> replicas() {
    return context.directory().region(context.gateway().localRegion()).stream()
        .flatMap(region -> region.layout().entries().stream())
        .filter(partition -> !partition.slots().isEmpty())
        .map(partition -> context.replicas().findReadable(partition.id()));
  }

  /**
   * The homes whose writes the announced reads of a table or index depend on. For a table, these
   * are the homes of its announced ranges. An index has the same ones if it has its table's rule,
   * and its rows have moved alike. An index that is placed otherwise than its table can name rows
   * of all homes.
   */
  private Set<Region> homes(TableSpec table) {
    TableSpec owner = ownerOf(table);
    boolean sharesHomes =
        !isIndex(table)
            || (table.placement().rule().equals(owner.placement().rule())
                && ScannedHomes.haveMovedAlike(context.directory(), table, owner));
    return sharesHomes
        ? homes(owner, rangesOf(owner))
        : Sets.union(context.homes(table, ScanRange.ALL), context.homes(owner, ScanRange.ALL));
  }

  private Set<Region> homes(TableSpec table, List<ScanRange> ranges) {
    return ranges.stream()
        .flatMap(range -> context.homes(table, range).stream())
        .collect(Collectors.toSet());
  }

  private boolean isAnnounced(TableSpec table) {
    return announced.containsKey(ownerOf(table).id());
  }

  private List<ScanRange> rangesOf(TableSpec table) {
    return announced.getOrDefault(table.id(), List.of());
  }

  /**
   * Whether this region has a copy of the table that can be read as of a past moment. {@code
   * Moments.check} refuses a multi-master table, and a table without a window of history.
   */
  private boolean hasPast(TableSpec table) {
    return context.hasCopy(table) && Moments.check(table).isEmpty();
  }

  private TableSpec ownerOf(TableSpec table) {
    return table
        .attributes()
        .links()
        .owner()
        .filter(any -> isIndex(table))
        .flatMap(context.directory()::table)
        .orElse(table);
  }

  private static boolean isIndex(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.INDEX;
  }
}
