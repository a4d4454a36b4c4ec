package dev.isochrone.zone.sql;

import com.google.common.base.Joiner;
import com.google.common.collect.Streams;
import com.google.common.primitives.Longs;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.disk.DurableFile;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.verify.Finding;
import dev.isochrone.sql.verify.Verification;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.zone.feature.NodeParts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies indexes and foreign keys, and repairs the indexes, after each event that may have torn
 * transactions. A commit over several regions normally gives its parts to their standbys, so that a
 * failover can't tear it. Still every failover counts, because the directory does not know whether
 * the heir was the standby of every commit. Thread-safe; never blocks.
 *
 * <p>A table is checked by the leader of the first partition in each region that {@code checkersOf}
 * names. Each node keeps a file with the last events and the tables that it has not found clean
 * since. So a restart or an election can repeat a check, but never skips one. Tables are named by
 * their <b>first id</b>, which stays when a load gives the table a new id.
 *
 * <p>The upgrade from 0.4.0 is such an event for tables with {@code home_of}, the option that gives
 * each row the home of its parent row. That release could leave rows in other homes than their
 * parents.
 */
public final class FailoverChecks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverChecks.class);

  private static final String FILE = "unverified-tables";

  /** The name of the upgrade from 0.4.0 in the text of {@code listEvents}. */
  private static final String UPGRADE = "level-5";

  private static final Duration PAUSE_MIN = Duration.ofSeconds(5);

  // The pause between two checks of a table, as a multiple of the last one's duration.
  private static final int PAUSE_FACTOR_MIN = 10;
  private static final int PAUSE_FACTOR_MAX = 1_000;

  private final NodeStores stores;
  private final Engine engine;
  private final Caller caller;
  private final NodeParts node;
  private final ExecutorService thread;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** What repairs could not correct, by the table's first id. */
  private final Map<Integer, Damage> damages = new ConcurrentHashMap<>();

  // Only the thread uses these. The map has each table's next check, by its first id.
  private final Map<Integer, TimeLimit> unverified = new TreeMap<>();

  /**
   * The text of {@code listEvents} for which {@code unverified} was filled. Only the thread uses
   * it.
   */
  private String knownEvents = "";

  private record Damage(String table, String problems, long sinceNanos) {}

  /** {@code caller} has the node's own rights. */
  public FailoverChecks(NodeStores stores, Engine engine, Caller caller) {
    this.stores = stores;
    this.engine = engine;
    this.caller = caller;
    this.node = stores.context().node();
    this.thread = Threads.workers("sql-verify-" + node.self().id(), 1, 1);
  }

  /**
   * The regions that together can check all rows of a table: one home in each residency domain,
   * preferably a home that has not failed over. A home is added unless a checker that was chosen
   * earlier may hold its rows, and so can read them.
   */
  public static List<Region> checkersOf(Directory directory, TableSpec table) {
    Set<Region> failed = directory.overrides().versions().failovers().keySet();
    List<Region> checkers = new ArrayList<>();
    TableHomes.of(directory, table).stream()
        .map(Home::region)
        .sorted(Comparator.comparing(failed::contains))
        .forEachOrdered(home -> {
          if (checkers.stream().noneMatch(other -> directory.mayHold(table, home, other))) {
            checkers.add(home);
          }
        });
    return checkers;
  }

  /** Call it about once a second. */
  public void tick() {
    if (FormatFeature.VERIFIED_FAILOVERS.isOn(node.formatLevel())
        && isRunning.compareAndSet(false, true)) {
      try {
        thread.execute(() -> {
          node.stalls().run("the verification after a failover", this::checkAll);
          isRunning.set(false);
        });
      } catch (RejectedExecutionException e) {
        isRunning.set(false);
      }
    }
  }

  /** The problems that need a person. */
  public List<Stall> listDamages() {
    return damages.values().stream()
        .map(each ->
            new Stall(
                "table " + each.table() + " in " + node.region().region(),
                "after a failover or upgrade, %s has %s".formatted(each.table(), each.problems()),
                Duration.ofNanos(node.ticker().nanos() - each.sinceNanos()),
                "'isochrone verify --indexes --foreign-keys' names the rows, and what to do",
                /* isFailure= */ true))
        .toList();
  }

  private void checkAll() throws IOException {
    Store store = stores.storeOf(caller);
    String events = listEvents(store);
    Directory directory = stores.context().directory();
    // Waits while a failover is still undoing the writes after its cut, or a region is leaving the
    // cluster, because rows change until then.
    if (events.isEmpty()
        || !directory.overrides().versions().openCuts().isEmpty()
        || directory.departures().stream().anyMatch(Departure::isPending)) {
      return;
    } else if (!events.equals(knownEvents)) {
      begin(events);
    }
    Map<Integer, TableSpec> own = new TreeMap<>();
    if (!unverified.isEmpty() && isLeader()) {
      directory
          .sqlTables()
          .inUse()
          .filter(spec -> unverified.containsKey(spec.firstId()))
          .filter(spec -> checkersOf(directory, spec).contains(node.region().region()))
          .forEach(spec -> own.putIfAbsent(spec.firstId(), spec));
    }
    damages.keySet().retainAll(own.keySet());
    for (TableSpec spec : own.values()) {
      int id = spec.firstId();
      // The table is skipped for now if it was dropped or replaced since the directory was read.
      Optional<Table> table =
          engine
              .schemaOf(stores.tables())
              .around(spec.name())
              .table(spec.name())
              .filter(now -> now.spec().id() == spec.id());
      if (table.isPresent()
          && isLeader()
          && Objects.requireNonNull(unverified.get(id)).isExpired()) {
        long startNanos = node.ticker().nanos();
        if (tryCheck(store, table.get())) {
          unverified.remove(id);
          save(events);
        } else {
          Duration pause = pauseAfter(startNanos, Optional.ofNullable(damages.get(id)));
          unverified.put(id, TimeLimit.in(pause, node.ticker()));
        }
      }
    }
  }

  /**
   * The pause before a table is checked again. The longer its damage has lasted, the longer the
   * pause: it is {@code PAUSE_MIN} plus a quarter of the damage's age, with that quarter kept
   * between 10 and 1,000 times the duration of the last check.
   */
  private Duration pauseAfter(long startNanos, Optional<Damage> damage) {
    long now = node.ticker().nanos();
    long took = now - startNanos;
    long age = damage.map(known -> now - known.sinceNanos()).orElse(0L);
    return PAUSE_MIN.plusNanos(
        Longs.constrainToRange(age / 4, PAUSE_FACTOR_MIN * took, PAUSE_FACTOR_MAX * took));
  }

  /**
   * A text that names the events so far. It changes with each failover, return on older disks,
   * restore of the directory and lost region, and with the upgrade.
   */
  private String listEvents(Store store) {
    return Streams.concat(
            store.setbacks().versions().stream().map(String::valueOf),
            stores.context().directory().departures().stream()
                .filter(Departure::wasLost)
                .map(lost -> "lost-" + lost.origin().number()),
            Stream.of(UPGRADE).filter(any -> store.isOn(FormatFeature.VERIFIED_HOMES)))
        .collect(Collectors.joining(" "));
  }

  /**
   * Fills {@code unverified} for these events, with SQL's tables except the internal ones. If the
   * upgrade is the only event so far, only tables with {@code home_of} need a check.
   *
   * <p>The file has the line "after" with the events, and then one first id on each line. If it is
   * about the same events, only its tables are left to check; otherwise all are.
   */
  private void begin(String events) throws IOException {
    List<String> lines =
        Files.exists(file()) ? Files.readAllLines(file(), StandardCharsets.ISO_8859_1) : List.of();
    Set<String> saved = Set.copyOf(lines);
    unverified.clear();
    damages.clear();
    stores.context().directory().tables().values().stream()
        .filter(
            table -> table.attributes().hasDefinition() && !table.attributes().links().isInternal())
        .filter(table ->
            !events.equals(UPGRADE)
                || ObjectDefinition.rowHomesOf(table).filter(Locality::isInherited).isPresent())
        .filter(table ->
            !saved.contains("after " + events) || saved.contains(String.valueOf(table.firstId())))
        .forEach(
            table -> unverified.put(table.firstId(), TimeLimit.in(Duration.ZERO, node.ticker())));
    save(events);
    knownEvents = events;
  }

  private void save(String events) throws IOException {
    if (!thread.isShutdown()) {
      String text = "after " + events + "\n" + Joiner.on('\n').join(unverified.keySet());
      DurableFile.replace(file(), text.getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  private Path file() {
    return node.data().root().resolve(FILE);
  }

  /** Whether this node leads the first partition of its region. */
  private boolean isLeader() {
    return !thread.isShutdown()
        && stores
            .context()
            .directory()
            .region(node.region().region())
            .flatMap(
                region -> stores.context().gateway().leader(region.layout().owner(Slot.FIRST).id()))
            .filter(leader -> leader.id().equals(node.self().id()))
            .isPresent();
  }

  /** Whether the table is clean. The messages of errors may quote values, so they are left out. */
  private boolean tryCheck(Store store, Table table) {
    String work = "the verification of " + table.spec().label();
    try {
      check(store, table);
      node.stalls().clear(work);
      return !damages.containsKey(table.spec().firstId());
    } catch (SqlException e) {
      node.stalls()
          .onFailure(
              work,
              Stalls.Cause.waiting(
                  "SQLSTATE " + e.state().code() + "; 'isochrone verify' shows the error"));
    } catch (RuntimeException e) {
      node.stalls().onFailure(work, e);
    }
    return false;
  }

  private void check(Store store, Table table) {
    Context context = engine.context(store, table.spec().name(), this::checkOpen);
    List<Finding> findings =
        new ArrayList<>(Verification.ofIndexes(context, table, /* repairs= */ true));
    findings.stream()
        .filter(each -> each.repaired() > 0)
        .forEach(each ->
            LOG.warn(
                "index {} had {} {} after a failover, and is repaired",
                each.name(),
                each.repaired(),
                each.problem().label()));
    findings.addAll(Verification.ofForeignKeys(context, table));
    String problems =
        findings.stream()
            .filter(each -> each.remaining() > 0)
            .map(each ->
                "%s (%s in %s)".formatted(each.problem().label(), each.remaining(), each.name()))
            .collect(Collectors.joining(", "));
    damages.compute(
        table.spec().firstId(),
        (id, old) ->
            problems.isEmpty()
                ? null
                : new Damage(
                    table.spec().label(),
                    problems,
                    old == null ? node.ticker().nanos() : old.sinceNanos()));
  }

  private void checkOpen() {
    if (thread.isShutdown()) {
      throw SqlState.ADMIN_SHUTDOWN.error("the node is stopping");
    }
  }

  /** A check that is under way ends at its next row or wait. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
