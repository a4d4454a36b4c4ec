package dev.isochrone.zone.routing;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.history.RowHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which moments of the past this node's replicas can serve. The <b>floor</b> is where a
 * replica's history begins, and the {@link SafeTime} is the time up to which it has all versions
 * for good. A read as of a moment gets:
 *
 * <pre>
 *   HISTORY_GONE  |  served  |  waits briefly, then STALE  |  CLOCK_BEHIND
 *               floor    safe time                  now + offset-max
 * </pre>
 *
 * <p>A failover also hides the moments between its cut and the cut's end, because they may show
 * parts of transactions. Thread-safe; never blocks.
 */
public final class Moments {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final int POLLS_MAX = 25;
  private static final Duration RETRY_AFTER_MAX = Duration.ofHours(1);
  private static final Executor AFTER_POLL =
      CompletableFuture.delayedExecutor(POLL.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

  private static final Refusal PATCH_WITHOUT_HISTORY =
      Refusal.later(
          RefusalCode.LOCKED,
          "a large commit is writing the table, and this replica lacks the history of its rows; try again when it has ended",
          Duration.ofMillis(200));

  /** The tables that a staged commit or load has ever written. */
  private static final Summary<TableSpec, SharedMap<Integer, TableSpec>> STAGED =
      SqlTables.select(table -> new Visibility(table).lastStep().isAfter(HlcTimestamp.MIN));

  private final Function<Directory, HlcTimestamp> lastStep =
      new LastResult<>(directory ->
          STAGED.of(directory.tables().values()).values().stream()
              .map(table -> new Visibility(table).lastStep())
              .reduce(HlcTimestamp.MIN, HlcTimestamp::max));

  private final HybridClock clock;
  private final SafeTime safeTime;

  public Moments(RowRouter router, ReplicaStaleness staleness, HybridClock clock) {
    this.clock = clock;
    this.safeTime = new SafeTime(router, staleness);
  }

  /** Rows of a table by their homes, which were found in the directory. */
  public record Rows(Directory directory, TableSpec table, List<Home> homes) {
    /** The rows that are at home in some regions. */
    public static Rows in(Directory directory, TableSpec table, Set<Region> regions) {
      return new Rows(
          directory,
          table,
          TableHomes.of(directory, table).stream()
              .filter(home -> regions.contains(home.region()))
              .toList());
    }

    /** The cuts that may have changed the rows. */
    public List<Cut> cuts() {
      return table.attributes().isTransactional()
          ? Stream.concat(
                  homes.stream()
                      .flatMap(
                          home -> directory.overrides().versions().cutsOf(home.former()).stream()),
                  cutsOfRemovedRegions())
              .toList()
          : List.of();
    }

    /**
     * The cuts of removed regions. Rows that have moved no longer name a removed region as their
     * former home, so in a table with moved rows all these cuts count.
     */
    private Stream<Cut> cutsOfRemovedRegions() {
      return directory.overrides().versions().cuts().stream()
          .filter(cut ->
              directory.region(cut.region()).isEmpty()
                  && directory.overrides().byTable().containsKey(table.id()));
    }
  }

  /**
   * The moments that a replica can serve for some rows: from {@code floor} to {@code safe}, and
   * none if {@code floor} is later.
   *
   * @param isCopying the replica still copies history, so its floor may fall
   * @param cuts the cuts of failovers, which hide some of the moments in between
   */
  public record Span(HlcTimestamp floor, HlcTimestamp safe, boolean isCopying, Set<Cut> cuts) {
    public static final Span NONE = new Span(HlcTimestamp.MIN, HlcTimestamp.MIN, false, Set.of());

    /** The moments that two replicas can both serve. */
    public Span intersect(Span other) {
      return new Span(
          floor.max(other.floor),
          safe.min(other.safe),
          isCopying || other.isCopying,
          Sets.union(cuts, other.cuts).immutableCopy());
    }

    /**
     * Whether the replica can serve a moment. MAX stands for the newest versions, which it can
     * serve if it has any safe time.
     */
    public boolean canServe(HlcTimestamp moment) {
      return safe.isAfter(HlcTimestamp.MIN)
          && (moment.equals(HlcTimestamp.MAX) || check(moment).isEmpty());
    }

    /** Refuses a moment outside the span. */
    public Optional<Refusal> check(HlcTimestamp moment) {
      if (floor.isAfter(moment)) {
        return Optional.of(isCopying ? RowHistory.COPYING : gone(floor));
      }
      return hiding(moment)
          .map(Moments::reverted)
          .or(() -> moment.isAfter(safe) ? Optional.of(notYetSafe(moment)) : Optional.empty());
    }

    private Optional<Cut> hiding(HlcTimestamp moment) {
      return cuts.stream()
          .filter(cut -> cut.hides(moment))
          .max(Comparator.comparing(cut -> cut.endedAt().orElseThrow()));
    }
  }

  /** Refuses a table that has no past on which all regions agree. */
  public static Optional<Refusal> check(TableSpec table) {
    return table.placement().locality().isHomed()
        ? checkWindow(table)
        : Optional.of(
            Refusal.of(
                RefusalCode.NO_SINGLE_HOME,
                "all regions write %s, so its rows have no single past; 'isochrone watch TABLE KEY --from -1h --until now' shows that of this region's copy"
                    .formatted(table.name())));
  }

  /** Refuses a table without history. */
  public static Optional<Refusal> checkWindow(TableSpec table) {
    return table.attributes().hasHistory()
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.HISTORY_GONE,
                "%s keeps no history; begin one with 'isochrone table alter %s --history 1d'"
                    .formatted(table.label(), table.name())));
  }

  /**
   * Refuses a read that no replica can serve.
   *
   * @param moment empty for a snapshot read, whose moment the replica chooses
   */
  public Optional<Refusal> check(TableSpec table, Optional<HlcTimestamp> moment) {
    return checkWindow(table).or(() -> moment.flatMap(at -> checkRange(table, at)));
  }

  private Optional<Refusal> checkRange(TableSpec table, HlcTimestamp moment) {
    Duration ahead = Duration.ofMillis(moment.millis() - clock.now().millis());
    if (ahead.compareTo(clock.offsetMax()) > 0) {
      return Optional.of(
          Refusal.later(
              RefusalCode.CLOCK_BEHIND,
              text(moment) + " is in the future; this node's time is " + text(clock.now()),
              Comparators.min(ahead, RETRY_AFTER_MAX)));
    }
    // This refuses only moments before the table's window. A replica's own history can begin later,
    // which its span tells.
    HlcTimestamp start = windowStart(table);
    return start.isAfter(moment) ? Optional.of(gone(start)) : Optional.empty();
  }

  /**
   * Refuses a read of the present if history can't hide the patch that is being applied. A staged
   * commit writes its patch row by row, and readers must not see a part of it, so they take the
   * patched rows' former versions from history. That fails if the replica's history begins after
   * the patch did.
   */
  public static Optional<Refusal> checkPatchHidden(TableSpec table, PartitionReplica replica) {
    return table
        .patchedSince()
        .filter(since -> replica.store().history().floor(table.id()).isAfter(since))
        .map(any -> PATCH_WITHOUT_HISTORY);
  }

  /**
   * The time of the latest known step of any staged commit or load, such as the start of a patch or
   * its publication. Later writes and snapshots must not have earlier times.
   */
  public HlcTimestamp lastStep(Directory directory) {
    return lastStep.apply(directory);
  }

  /**
   * The earliest stored time of a table that a replica serves: the later of the beginning of its
   * history, and of the table's window, even if the disk has earlier times. If the window begins
   * while a patch was being written, a read of that moment needs the rows from before the patch, so
   * the earlier time counts as the window's start.
   */
  public HlcTimestamp floor(TableSpec table, PartitionReplica replica) {
    return replica
        .store()
        .history()
        .floor(table.id())
        .max(new Visibility(table).storedAt(windowStart(table)).earliest());
  }

  /**
   * The earliest moment that can be read in a table. It is the present minus the table's window,
   * but not before the table's last load, and not before the patches whose times the directory has
   * forgotten.
   */
  private HlcTimestamp windowStart(TableSpec table) {
    long millis = clock.now().millis() - table.attributes().history().toMillis();
    return HlcTimestamp.of(Math.max(0, millis), 0)
        .max(table.load().loadedAt())
        .max(new Visibility(table).floor());
  }

  /** The moments that a replica can serve now. Call it before reading the rows. */
  public Span span(Rows rows, PartitionReplica replica) {
    TableSpec table = rows.table();
    // Read this before the floor. Otherwise a copy that ends in between would make the old, high
    // floor look final.
    boolean isCopying = replica.store().history().isCopying(table.id());
    // A patch appears all at once, at its publication, and not at the times of its versions.
    // Visibility translates between the stored times and those that readers see.
    Visibility visibility = new Visibility(table);
    // Once a table is sealed, its patch may be published without this directory knowing it. So the
    // safe time ends at the seal (knownUpTo).
    HlcTimestamp safe =
        checkPatchHidden(table, replica).isPresent()
            ? HlcTimestamp.MIN
            : safeTime.of(replica, rows).min(visibility.knownUpTo());
    return new Span(
        visibility.shownAt(floor(table, replica)), safe, isCopying, Set.copyOf(rows.cuts()));
  }

  /**
   * The moment of a snapshot: the latest of the span, its safe time. That does not work if there is
   * no safe time, if the history begins after it, or if a cut hides it. The moment is then the
   * present, but at least the floor and the end of each cut, and the reader waits for it.
   */
  public HlcTimestamp snapshot(Span span) {
    boolean isEmpty =
        span.safe().equals(HlcTimestamp.MIN)
            || span.floor().isAfter(span.safe())
            || span.hiding(span.safe()).isPresent();
    return isEmpty
        ? span.cuts().stream()
            .flatMap(cut -> cut.endedAt().stream())
            .reduce(clock.now().max(span.floor()), HlcTimestamp::max)
        : span.safe();
  }

  /**
   * Completes when the replica's safe time has reached the moment, or after a quarter of a second.
   * An idle leader closes the time at once instead of at its next interval.
   */
  public CompletableFuture<Void> await(
      HlcTimestamp moment, PartitionReplica replica, Supplier<Span> span) {
    return await(moment, replica, span, POLLS_MAX);
  }

  private CompletableFuture<Void> await(
      HlcTimestamp moment, PartitionReplica replica, Supplier<Span> span, int polls) {
    if (polls == 0 || !moment.isAfter(span.get().safe())) {
      return CompletableFuture.completedFuture(null);
    }
    // A moment in the future can't be closed yet; a later poll closes it.
    if (moment.isAfter(replica.metadata().time().closed()) && !moment.isAfter(clock.now())) {
      replica.closeTimestamp();
    }
    return CompletableFuture.runAsync(() -> {}, AFTER_POLL)
        .thenCompose(waited -> await(moment, replica, span, polls - 1));
  }

  /** How long ago a moment was. */
  public Duration age(HlcTimestamp moment) {
    return Duration.ofMillis(Math.max(0, clock.now().millis() - moment.millis()));
  }

  private static Refusal gone(HlcTimestamp floor) {
    return Refusal.of(
        RefusalCode.HISTORY_GONE,
        "the table's history begins at " + text(floor) + "; read as of a later time");
  }

  private static Refusal reverted(Cut cut) {
    return Refusal.of(
        RefusalCode.HISTORY_GONE,
        "the failover of %s has reverted transactions; read as of a time up to %s, or after %s"
            .formatted(
                cut.region(), text(cut.at().orElseThrow()), text(cut.endedAt().orElseThrow())));
  }

  private static Refusal notYetSafe(HlcTimestamp moment) {
    return Refusal.later(
        RefusalCode.STALE,
        "this replica may still get versions up to "
            + text(moment)
            + ", because a link lags or a transaction is undecided; retry later, or read as of an"
            + " earlier time",
        POLL.multipliedBy(5));
  }

  private static String text(HlcTimestamp time) {
    return Instant.ofEpochMilli(time.millis()).toString();
  }
}
