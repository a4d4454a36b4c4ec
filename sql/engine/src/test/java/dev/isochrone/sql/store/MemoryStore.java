package dev.isochrone.sql.store;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Preconditions;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.common.reflect.Reflection;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.table.DeclaredColumns;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.Listeners;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTransaction.Row;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A store for tests, with the snapshots, locks, conflicts and limits of a cluster. Any number of
 * sessions may share it: one monitor guards it and its transactions.
 */
public final class MemoryStore implements Store {
  private static final long WAIT_MILLIS = 10;

  /** A version of a row; it is empty after a deletion. */
  record Version(long time, Optional<Row> row, @Nullable Version older) {
    Optional<Row> at(long snapshot) {
      Version version = this;
      while (version != null && version.time > snapshot) {
        version = version.older;
      }
      return version == null ? Optional.empty() : version.row;
    }
  }

  record RowId(int table, Bytes key) {}

  final Map<RowId, MemoryTransaction> locks = new HashMap<>();
  final Set<Integer> closed = new HashSet<>();
  long time;

  private long clockLag;
  private final Listeners listeners = new Listeners();

  private final List<Region> regions;
  private final SortedMap<String, Region> heirs = new TreeMap<>();
  private final Map<Integer, NavigableMap<Bytes, Version>> rows = new HashMap<>();
  private final Map<Integer, TableSpec> specs = new TreeMap<>();
  private volatile StoredTables tables = new StoredTables(1, List.of());
  private int lastId;
  private final Map<Integer, Kept> kept = new TreeMap<>();
  private volatile int formatLevel = FormatLevel.NEWEST;

  private record Kept(TableSpec table, NavigableMap<Bytes, Version> rows) {}

  private int waiting;
  private int failovers;
  private final Map<List<?>, ValuePool> pools = new HashMap<>();
  private long draws;

  /** The standbys have the commits up to this time. */
  private long replicated = Long.MAX_VALUE;

  private volatile double sampledShare = 1;
  final AtomicLong rowsRead = new AtomicLong();
  final AtomicLong calls = new AtomicLong();
  volatile boolean canScanInOrder = true;
  private volatile boolean canReadAllHomes = true;
  private volatile boolean hasMovedRows;
  private volatile Runnable interleaved = () -> {};
  volatile Runnable beforeStatement = () -> {};
  volatile Runnable beforeWrite = () -> {};

  /** A cluster of the regions eu-west, which has this node, and us-east. */
  public MemoryStore() {
    regions = new ArrayList<>(List.of(new Region("eu-west"), new Region("us-east")));
  }

  public void addRegion(String name) {
    regions.add(new Region(name));
  }

  /** The first region inherits its rows. */
  public void removeRegion(String name) {
    regions.remove(new Region(name));
    heirs.put(name, region());
  }

  /** This store, as a node of another region sees it. */
  public Store in(String region) {
    return Reflection.newProxy(
        Store.class,
        (proxy, method, arguments) -> {
          try {
            return List.of("region", "userRegion").contains(method.getName())
                ? new Region(region)
                : method.invoke(this, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        });
  }

  @Override
  public StoredTables tables() {
    return tables;
  }

  @Override
  public boolean canSee(TableSpec table) {
    return true;
  }

  @Override
  public Region region() {
    return regions.get(0);
  }

  @Override
  public synchronized HlcTimestamp now() {
    return new HlcTimestamp(time - clockLag);
  }

  /** Lets the node's clock be so many commits behind those of the leaders. */
  public synchronized void setClockLag(long commits) {
    clockLag = commits;
  }

  @Override
  public StoreTransaction begin(StoreTransaction.Options options, Runnable checkCancelled) {
    onStep();
    return new MemoryTransaction(this, options, checkCancelled);
  }

  @Override
  public synchronized List<TableSpec> keptTables() {
    return kept.values().stream().map(Kept::table).toList();
  }

  @Override
  public boolean isOn(FormatFeature feature) {
    if (feature == FormatFeature.STORED_LOCKS) {
      return false;
    }
    return feature == FormatFeature.ORDERED_READS ? canScanInOrder : feature.isOn(formatLevel);
  }

  @Override
  public boolean hasControllers() {
    return true;
  }

  /** The rows and entries that transactions have taken so far. */
  public long rowsRead() {
    return rowsRead.get();
  }

  /** How often transactions have asked to get, lock, scan or write rows. */
  public long calls() {
    return calls.get();
  }

  public void setCanScanInOrder(boolean can) {
    canScanInOrder = can;
  }

  public void setFormatLevel(int level) {
    formatLevel = level;
  }

  public synchronized void purge(int id) {
    kept.remove(id);
  }

  @Override
  public synchronized void change(TableChange change, Runnable checkCancelled) {
    checkBasis(change.basis(), Stream.concat(change.changed().stream(), change.dropped().stream()));
    apply(change, Map.of());
  }

  /** {@code contents} has the rows of new tables, by their provisional ids. */
  private void apply(TableChange change, Map<Integer, NavigableMap<Bytes, Version>> contents) {
    change.dropped().forEach(spec -> remove(spec.id()));
    for (TableSpec spec : change.changed()) {
      Kept back = kept.remove(spec.id());
      if (back != null) {
        specs.put(spec.id(), back.table().undropped());
        rows.put(spec.id(), back.rows());
      }
      TableSpec old = requireNonNull(specs.get(spec.id()));
      Preconditions.checkArgument(
          spec.key().equals(old.key())
              && spec.placement().equals(old.placement())
              && spec.columns().subList(0, old.columns().size()).equals(old.columns()),
          "only a load can change the key, placement or columns");
      specs.put(spec.id(), old.redefined(spec.name(), spec.columns(), spec.attributes()));
    }
    change
        .created()
        .forEach(spec -> add(spec, spec.load(), contents.getOrDefault(spec.id(), new TreeMap<>())));
    publish();
  }

  private void checkBasis(StoredTables basis, Stream<TableSpec> affected) {
    if (basis.version() != tables.version()) {
      throw SqlState.SERIALIZATION_FAILURE.error("the tables have changed");
    } else if (affected.anyMatch(spec -> closed.contains(spec.id()))) {
      throw SqlState.LOCK_NOT_AVAILABLE.error("a load is replacing the table");
    }
  }

  private void add(TableSpec spec, LoadState load, NavigableMap<Bytes, Version> content) {
    lastId++;
    specs.put(lastId, spec.as(lastId, spec.name(), load));
    rows.put(lastId, content);
  }

  private void remove(int id) {
    TableSpec table = requireNonNull(specs.remove(id)).droppedAt(new HlcTimestamp(time + 1));
    kept.put(id, new Kept(table, requireNonNull(rows.remove(id))));
  }

  private void publish() {
    Preconditions.checkState(
        specs.values().stream().map(TableSpec::name).distinct().count() == specs.size(),
        "two tables have one name");
    time++;
    tables = new StoredTables(tables.version() + 1, List.copyOf(specs.values()));
  }

  @Override
  public void checkChange(TableChange change) {}

  @Override
  public synchronized int reserveTableId(Runnable checkCancelled) {
    return ++lastId;
  }

  @Override
  public StagedCommit stage(Runnable checkCancelled) {
    return new Staged(checkCancelled);
  }

  @Override
  public SortedSet<Region> homes(TableSpec table, Optional<Key> partitionKey) {
    HomeRule rule = table.placement().rule();
    if (rule instanceof HomeRule.ByRegionColumn && partitionKey.isPresent()) {
      return new TreeSet<>(homeOf(table, partitionKey.get()).stream().toList());
    }
    return rule.homes().isEmpty() ? new TreeSet<>(regions) : rule.homes();
  }

  @Override
  public void checkHeirs(TableSpec table) {}

  @Override
  public void awaitRegions(TableSpec table, Runnable checkCancelled) {}

  @Override
  public SortedSet<Region> possibleHomes(TableSpec table) {
    return homes(table, Optional.empty());
  }

  @Override
  public SortedMap<String, Region> formerHomes(TableSpec table) {
    return new TreeMap<>(heirs);
  }

  @Override
  public boolean hasCopy(TableSpec table) {
    return true;
  }

  @Override
  public boolean areColocated(TableSpec first, TableSpec second) {
    return first.placement().rule().equals(second.placement().rule())
        && Lists.transform(first.partitionKey(), KeyColumn::type)
            .equals(Lists.transform(second.partitionKey(), KeyColumn::type));
  }

  @Override
  public boolean canRead(TableSpec table) {
    return canReadAllHomes;
  }

  @Override
  public boolean sharesHomes(TableSpec index, TableSpec table) {
    return !hasMovedRows;
  }

  public void setHasMovedRows(boolean has) {
    hasMovedRows = has;
  }

  public void setCanReadAllHomes(boolean can) {
    canReadAllHomes = can;
  }

  @Override
  public Listeners listen() {
    return listeners;
  }

  @Override
  public StoreAccess access() {
    return new OpenAccess();
  }

  @Override
  public boolean canDrop(TableSpec table) {
    return true;
  }

  @Override
  public boolean hasSubjects(TableSpec table) {
    return false;
  }

  @Override
  public StoreErasures erasures(int pid, Runnable checkCancelled) {
    throw SqlException.notSupported("an erasure in this store");
  }

  @Override
  public boolean isEncrypted() {
    return false;
  }

  @Override
  public void recordDenial(TableSpec table) {}

  @Override
  public StoreLocks locks() {
    return StoreLocks.IGNORED;
  }

  @Override
  public void admit(NamedLock lock) {}

  @Override
  public void checkWriter(int tableId) {}

  @Override
  public void auditRepair(TableSpec table, Runnable commit) {
    commit.run();
  }

  @Override
  public void offer(Runnable task) {
    ForkJoinPool.commonPool().execute(task);
  }

  @Override
  public Region userRegion() {
    return region();
  }

  @Override
  public void onTenantWrite(TableSpec tenants, Key tenant) {}

  @Override
  public Leaders leaders() {
    return Leaders.HERE;
  }

  @Override
  public boolean canForward() {
    return false;
  }

  @Override
  public Optional<Bytes> forward(
      Region home, Bytes statement, boolean isWrite, Runnable checkCancelled) {
    return Optional.empty();
  }

  @Override
  public int partitionCount(Region region) {
    return 1;
  }

  @Override
  public ConflictLog conflicts(Runnable checkCancelled) {
    throw SqlException.notSupported("conflict records in this store");
  }

  @Override
  public LockState lockState() {
    return LockState.NONE;
  }

  @Override
  public Backends backends(NodeActivity local, Runnable checkCancelled) {
    return new LocalBackends(local);
  }

  /** A page has the changes of one commit, or of several. */
  @Override
  public synchronized Optional<FeedPage> changes(TableSpec table, FeedStart start) {
    long since =
        start instanceof FeedStart.Moment at
            ? at.moment().packed()
            : Longs.fromByteArray(((FeedStart.Token) start).token().shared());
    long upTo = Math.min(time, since + 1 + since % 3);
    List<RowChange> changes = new ArrayList<>();
    for (Version newest : rows(table.id()).values()) {
      for (Version each = newest; each != null && each.time() > since; each = each.older()) {
        Optional<Row> before = each.at(each.time() - 1);
        HlcTimestamp at = new HlcTimestamp(each.time());
        Optional<Row> after = each.row();
        after
            .or(() -> before)
            .filter(any -> at.packed() <= upTo)
            .ifPresent(row ->
                changes.add(
                    new RowChange(
                        row.key(),
                        before.map(Row::document),
                        after.map(Row::document),
                        new dev.isochrone.model.Version(1, new Stamp(at, new Origin(1))),
                        at,
                        region())));
      }
    }
    changes.sort(Comparator.comparing(RowChange::time));
    return Optional.of(
            new FeedPage(
                changes,
                Bytes.wrap(Longs.toByteArray(upTo)),
                new HlcTimestamp(upTo),
                /* isResolved= */ true,
                new AnswerHeader.Served(region(), new NodeId("node"))))
        .map(page ->
            changes.isEmpty() && upTo < time
                ? changes(table, FeedStart.after(new HlcTimestamp(upTo))).orElseThrow()
                : page);
  }

  @Override
  public void forEachChange(
      TableSpec table,
      HlcTimestamp after,
      HlcTimestamp upTo,
      Runnable checkCancelled,
      Consumer<RowChange> action) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int lineage() {
    return failovers;
  }

  @Override
  public Setbacks setbacks() {
    return new Setbacks(1, IntStream.rangeClosed(1, failovers).boxed().toList());
  }

  @Override
  public synchronized ValuePool.Drawn draw(
      TableSpec sequence, Key counter, ValuePool.Draw draw, Runnable checkCancelled) {
    draws++;
    return pools
        .computeIfAbsent(List.of(sequence.id(), counter, draw.epoch()), any -> new ValuePool(draws))
        .draw(draw);
  }

  public synchronized long draws() {
    return draws;
  }

  public synchronized void changeLeaders() {
    pools.clear();
  }

  @Override
  public synchronized boolean awaitHeirs(
      Region region, HlcTimestamp upTo, Runnable checkCancelled) {
    return upTo.packed() <= replicated;
  }

  /** Lets the next failover lose the rows of all later commits. */
  public synchronized void cutOffStandbys() {
    replicated = Math.min(replicated, time);
  }

  public synchronized void failOver() {
    for (NavigableMap<Bytes, Version> table : rows.values()) {
      table.replaceAll((key, row) ->
          row.time() > replicated ? new Version(replicated, row.at(replicated), null) : row);
    }
    replicated = Long.MAX_VALUE;
    failovers++;
    changeLeaders();
  }

  /** The time of a table's newest version. */
  public synchronized long lastCommitOf(String table) {
    return specs.values().stream()
        .filter(spec -> spec.name().table().equals(table))
        .flatMap(spec -> rows(spec.id()).values().stream())
        .mapToLong(Version::time)
        .max()
        .orElse(0);
  }

  /** Makes the planner take all tables for so many times larger. */
  public void inflate(double factor) {
    sampledShare = 1 / factor;
  }

  @Override
  public synchronized Optional<FirstRows> sample(TableSpec table, int rowsMax) {
    List<Row> all =
        rows.getOrDefault(table.id(), new TreeMap<>()).values().stream()
            .flatMap(version -> version.row().stream())
            .collect(Collectors.toCollection(ArrayList::new));
    IdentityHashMap<Row, Long> hashes = new IdentityHashMap<>();
    all.forEach(row ->
        hashes.put(
            row, Murmur3.of(KeyTuple.encode(row.key().prefix(table.partitionKeyColumns()))).low()));
    all.sort(Comparator.comparing(hashes::get));
    int count = Math.min(rowsMax, all.size());
    return Optional.of(
        new FirstRows(
            all.subList(0, count), sampledShare * (count == 0 ? 1 : (double) count / all.size())));
  }

  private Optional<Region> homeOf(TableSpec table, Key key) {
    KeyPart name = key.parts().get(table.key().indexOf(table.placement().rule().columns().get(0)));
    String text = ((KeyPart.Text) name).value();
    return regions.stream()
        .filter(each -> each.name().equals(text))
        .findFirst()
        .or(() -> Optional.ofNullable(heirs.get(text)));
  }

  /**
   * Runs an action before each begin and commit, unless a row is locked. So one thread can write in
   * the middle of another session's statement.
   */
  public void interleave(Runnable action) {
    interleaved = action;
  }

  /** Runs an action when a statement first uses the store. */
  public void beforeStatement(Runnable action) {
    beforeStatement = action;
  }

  /** Runs an action when a commit is about to write rows. If it throws, the commit fails. */
  public void beforeWrite(Runnable action) {
    beforeWrite = action;
  }

  synchronized void onStep() {
    Runnable action = interleaved;
    if (locks.isEmpty()) {
      interleaved = () -> {};
      try {
        action.run();
      } finally {
        interleaved = action;
      }
    }
  }

  /** The number of transactions that wait for a lock or a load. */
  public synchronized int waiting() {
    return waiting;
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  synchronized void await(Runnable checkCancelled) {
    checkCancelled.run();
    waiting++;
    try {
      wait(WAIT_MILLIS);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    } finally {
      waiting--;
    }
  }

  /** Whether no change has touched the table since the caller got its definition. */
  boolean isCurrent(TableSpec table) {
    return table.equals(specs.get(table.id()));
  }

  /** Only its kept name reaches a table that was dropped or replaced. */
  NavigableMap<Bytes, Version> rows(TableSpec table) {
    return table.dropped().isPresent()
        ? requireNonNull(kept.get(table.id())).rows()
        : rows(table.id());
  }

  NavigableMap<Bytes, Version> rows(int table) {
    NavigableMap<Bytes, Version> found = rows.get(table);
    if (found == null) {
      throw SqlState.SERIALIZATION_FAILURE.error("the table was dropped or replaced");
    }
    return found;
  }

  /** Refuses what a cluster would refuse. */
  void validate(TableSpec table, Row row) {
    Preconditions.checkArgument(
        Chunks.rowOf(table, row.key()).parts().stream()
            .map(KeyPart::type)
            .toList()
            .equals(table.key().stream().map(KeyColumn::type).toList()));
    Preconditions.checkArgument(
        Chunks.isChunk(table, row.key())
            || DeclaredColumns.validate(table, row.document()).isEmpty());
    if (table.placement().rule() instanceof HomeRule.ByRegionColumn
        && homeOf(table, row.key()).isEmpty()) {
      throw SqlState.CHECK_VIOLATION.error("the row has no home");
    }
    try {
      if (KeyTuple.encode(row.key()).length() > KeyTuple.BYTES_MAX
          || DocumentCodec.encode(row.document()).length() > DocumentCodec.BYTES_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("the row is too large");
      }
    } catch (FormatException e) {
      throw SqlState.DATA_EXCEPTION.error("%s", e.getMessage());
    }
  }

  private final class Staged implements StagedCommit {
    private final Runnable checkCancelled;
    private final Set<Integer> own = new HashSet<>();
    private List<Upload> uploads = List.of();

    Staged(Runnable checkCancelled) {
      this.checkCancelled = checkCancelled;
    }

    @Override
    public boolean keepEmptyIfNeverWritten(TableSpec table) {
      return false;
    }

    @Override
    public void close(List<TableSpec> wanted) {
      onStep();
      synchronized (MemoryStore.this) {
        List<Integer> ids = Lists.transform(wanted, TableSpec::id);
        while (!Collections.disjoint(closed, ids)) {
          await(checkCancelled);
        }
        closed.addAll(ids);
        own.addAll(ids);
      }
    }

    @Override
    public void delegate(DomainWork work) {}

    @Override
    public void storeLocks(Bytes holder, Map<TableSpec, List<Optional<Key>>> locks) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<TableSpec> uploadAhead(List<Upload> all) {
      throw new UnsupportedOperationException();
    }

    @Override
    public HlcTimestamp fence(List<TableSpec> wanted) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void closeWith(TableSpec parents, TableSpec children) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void reopen(List<TableSpec> wanted) {
      synchronized (MemoryStore.this) {
        wanted.forEach(
            table -> Preconditions.checkState(own.remove(table.id()) && closed.remove(table.id())));
      }
    }

    @Override
    public List<TableSpec> upload(List<Upload> all) {
      for (Upload upload : all) {
        if (upload.role() != Role.REPLACEMENT && !isOn(FormatFeature.STAGED_COMMITS)) {
          throw SqlException.notSupported("a patch during an upgrade");
        }
        Iterables.transform(upload.writes(), EncodedWrite::decode)
            .forEach(write -> rowOf(write).ifPresent(row -> validate(upload.table(), row)));
      }
      uploads = all;
      return List.of();
    }

    private static Optional<Row> rowOf(StoreTransaction.Write write) {
      return write.document().map(document -> new Row(write.key(), document));
    }

    @Override
    public boolean commit(TableChange change) {
      synchronized (MemoryStore.this) {
        if (change.basis().version() != tables.version()) {
          return false;
        }
        checkBasis(
            change.basis(),
            Stream.concat(change.changed().stream(), change.dropped().stream())
                .filter(table -> !own.contains(table.id())));
        Map<Integer, NavigableMap<Bytes, Version>> contents = new HashMap<>();
        uploads.forEach(upload -> contents.put(upload.table().id(), store(upload)));
        List<TableSpec> inPlace =
            change.changed().stream().filter(table -> specs.containsKey(table.id())).toList();
        apply(
            new TableChange(change.basis(), change.created(), inPlace, change.dropped()), contents);
        rollBack();
        return true;
      }
    }

    private NavigableMap<Bytes, Version> store(Upload upload) {
      TableSpec table = upload.table();
      Preconditions.checkState(upload.role() == Role.NEW || own.contains(table.id()));
      NavigableMap<Bytes, Version> content =
          upload.role() == Role.PATCH ? rows(table.id()) : new TreeMap<>();
      long at = upload.role() == Role.PATCH ? time + 1 : 0;
      Iterables.transform(upload.writes(), EncodedWrite::decode)
          .forEach(write ->
              content.compute(
                  KeyTuple.encode(write.key()), (key, old) -> new Version(at, rowOf(write), old)));
      if (upload.role() == Role.REPLACEMENT) {
        remove(table.id());
        add(
            table,
            new LoadState(table.firstId(), new HlcTimestamp(time + 1), Optional.empty()),
            content);
      }
      return content;
    }

    @Override
    public void rollBack() {
      synchronized (MemoryStore.this) {
        closed.removeAll(own);
        own.clear();
        MemoryStore.this.notifyAll();
      }
    }
  }
}
