package dev.isochrone.backup.restore;

import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.run.BackupSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.backup.Catalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A cluster in memory whose users write rows and change tables at random, also while a backup
 * reads. It remembers everything, so it can tell what any moment looked like.
 */
public final class ModelCluster implements BackupSource {
  static final List<TableName> NAMES = Stream.of("a", "b", "c").map(TableName::parse).toList();
  private static final Region REGION = new Region("eu-west");
  private static final int PAGE_ROWS = 2;

  /** What the backup has to cope with. */
  enum Mode {
    /** Nothing excuses a hole. */
    COMPLETE,
    /** Tables are purged, and lose their history. */
    LOSING_ROWS,
    /** The directory forgets changes. Below format level 4 it has none. */
    LOSING_CHANGES
  }

  private record Write(int tableId, HlcTimestamp at, Key key, List<Document> documents) {}

  private final Random random;
  private final Mode mode;
  private final SortedMap<TableName, TableSpec> tables = new TreeMap<>();
  private final NavigableMap<HlcTimestamp, List<TableSpec>> past = new TreeMap<>();
  private final List<Write> writes = new ArrayList<>();
  private final Map<Integer, HlcTimestamp> floors = new HashMap<>();
  private TableHistory history = TableHistory.NONE;
  private long millis = 1_000_000;
  private long version = 1;
  private int lastId;
  private boolean isQuiet;

  ModelCluster(long seed, Mode mode) {
    this.random = new Random(seed);
    this.mode = mode;
    past.put(HlcTimestamp.MIN, List.of());
  }

  /** The moments of all events, and those just before them. */
  List<HlcTimestamp> moments() {
    return past.tailMap(HlcTimestamp.MIN, false).keySet().stream()
        .flatMap(at -> Stream.of(HlcTimestamp.endOf(at.millis() - 1), at))
        .toList();
  }

  List<TableSpec> tablesAt(HlcTimestamp moment) {
    return past.floorEntry(moment).getValue();
  }

  Map<Key, List<Document>> rowsAt(int tableId, HlcTimestamp moment) {
    Map<Key, List<Document>> rows = new LinkedHashMap<>();
    writes.stream()
        .filter(write -> write.tableId == tableId && !write.at.isAfter(moment))
        .forEachOrdered(write -> rows.put(write.key, write.documents));
    rows.values().removeIf(List::isEmpty);
    return rows;
  }

  void quiet() {
    isQuiet = true;
  }

  void act(int events) {
    for (int i = 0; i < events && !isQuiet; i++) {
      millis += random.nextInt(12) == 0 ? 2 * SavedTable.DROP_MARGIN.toMillis() : 10;
      SqlTables before = new SqlTables(List.copyOf(tables.values()));
      TableName name = NAMES.get(random.nextInt(NAMES.size()));
      Optional.ofNullable(tables.get(name)).ifPresentOrElse(this::change, () -> fill(name));
      SqlTables after = new SqlTables(tables.values());
      history = history.plus(++version, now(), before, after);
      past.put(now(), after.inUse().toList());
      if (mode == Mode.LOSING_CHANGES && random.nextInt(4) == 0) {
        history = TableHistory.NONE;
      } else if (mode == Mode.LOSING_ROWS && random.nextInt(8) == 0) {
        floors.put(1 + random.nextInt(lastId), now());
        tables.remove(Dropped.keptName(1 + random.nextInt(lastId)));
      }
    }
  }

  private void change(TableSpec table) {
    switch (random.nextInt(8)) {
      case 0 -> replace(table, redefined(table, table.name()));
      case 1, 2 -> {
        replace(table, table.droppedAt(now()));
        if (random.nextBoolean()) { // A node has not heard of the drop yet.
          write(table, now());
        }
      }
      case 3 -> {
        replace(table, table.droppedAt(now()));
        TableSpec loaded =
            table.as(
                ++lastId, table.name(), new LoadState(table.firstId(), now(), Optional.empty()));
        tables.put(loaded.name(), loaded);
        floors.put(loaded.id(), now());
        write(loaded, HlcTimestamp.of(millis - 5, 0));
      }
      default -> write(table, now());
    }
  }

  /** Gives a free name to a renamed, an undropped or a new table. */
  private void fill(TableName name) {
    boolean isRename = random.nextInt(3) == 0;
    Optional<TableSpec> other =
        tables.values().stream()
            .filter(table ->
                isRename ? table.dropped().isEmpty() : table.undropped().name().equals(name))
            .filter(any -> random.nextBoolean())
            .findFirst();
    if (other.isPresent()) {
      replace(other.get(), redefined(other.get().undropped(), name));
    } else {
      var placement =
          new TableSpec.Placement(
              TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(REGION), Partitioning.HASH);
      tables.put(
          name,
          new TableSpec(
              ++lastId,
              name,
              List.of(new KeyColumn("id", KeyType.INT64)),
              1,
              List.of(),
              placement,
              TableSpec.Versions.FIRST,
              nextAttributes()));
    }
  }

  private TableSpec redefined(TableSpec table, TableName name) {
    return table.redefined(name, table.columns(), nextAttributes());
  }

  private TableAttributes nextAttributes() {
    return TableAttributes.DEFAULT.withDefinition(new ByteWriter().u64(version).toBytes());
  }

  private void replace(TableSpec old, TableSpec next) {
    tables.remove(old.name());
    tables.put(next.name(), next);
  }

  /** A transaction of several rows. */
  private void write(TableSpec table, HlcTimestamp at) {
    for (int id = random.nextInt(3); id < 5; id += 1 + random.nextInt(3)) {
      writes.add(
          new Write(
              table.id(),
              at,
              Key.of(id),
              random.nextInt(4) == 0 ? List.of() : List.of(Document.of(Map.of("n", version)))));
    }
  }

  private HlcTimestamp now() {
    return HlcTimestamp.of(millis, 0);
  }

  public static Directory directory(SortedMap<TableName, TableSpec> tables, int lastId) {
    return directory(new TreeMap<>(Map.of(REGION, region(REGION, 1))), tables, lastId);
  }

  static RegionEntry region(Region region, int origin) {
    NodeId id = new NodeId(region + "-a");
    var endpoint = new Endpoint(id, "127.0.0.1", origin);
    var node = new NodeEntry(id, new Zone("a"), endpoint, endpoint, Optional.empty(), 1);
    return new RegionEntry(
        region,
        new Origin(origin),
        new Layout(1, List.of(new PartitionEntry(0, List.of(SlotRange.ALL), List.of(id)))),
        new TreeMap<>(Map.of(id, node)));
  }

  static Directory directory(
      SortedMap<Region, RegionEntry> regions, SortedMap<TableName, TableSpec> tables, int lastId) {
    return new Directory(
        1,
        new Directory.Cluster(new ClusterId("ab".repeat(16)), "model"),
        regions,
        tables,
        new TreeMap<>(),
        HomeOverrides.NONE,
        lastId);
  }

  @Override
  public Catalog catalog(long versionMin) {
    millis++;
    return new Catalog(
        directory(tables, lastId),
        AccessPolicy.NONE,
        Subjects.NONE,
        now(),
        version,
        history.after(versionMin));
  }

  @Override
  public void report(Coverage coverage) {}

  @Override
  public Away findAway() {
    return new Away(Set.of(), Set.of());
  }

  @Override
  public Rows rowsOf(Catalog catalog, TableSpec table, Set<Region> without) {
    return new Rows() {
      @Override
      public Page copy(Chain chain) throws RefusedException, FormatException {
        admit(table, chain.from());
        int done = chain.resume().length(); // The token has a byte for each row.
        List<SavedRows.Row> rows = new ArrayList<>();
        for (var row :
            rowsAt(table.id(), chain.from()).entrySet().stream()
                .skip(done)
                .limit(PAGE_ROWS)
                .toList()) {
          rows.add(toRow(new Write(table.id(), chain.from(), row.getKey(), row.getValue())));
        }
        return new Page(
            rows,
            rows.size() < PAGE_ROWS
                ? chain.following(Bytes.EMPTY, chain.from(), HlcTimestamp.MIN)
                : chain.copying(Bytes.wrap(new byte[done + PAGE_ROWS]), Bytes.EMPTY));
      }

      @Override
      public Page follow(Chain chain) throws RefusedException, FormatException {
        admit(table, chain.upTo());
        HlcTimestamp upTo = HlcTimestamp.of(millis - (isQuiet ? 0 : random.nextInt(30)), 0);
        List<SavedRows.Row> rows = new ArrayList<>();
        HlcTimestamp last = HlcTimestamp.MIN;
        for (Write write : writes) {
          if (write.tableId == table.id()
              && write.at.isAfter(chain.upTo())
              && !write.at.isAfter(upTo)) {
            rows.add(toRow(write));
            last = write.at;
          }
        }
        return new Page(rows, chain.following(Bytes.EMPTY, upTo, last));
      }
    };
  }

  /**
   * Like a node, it finds the table by its name, and takes a namesake for the end of the history.
   */
  private void admit(TableSpec table, HlcTimestamp from) throws RefusedException {
    act(random.nextInt(8) == 0 ? 2 : 0);
    TableSpec named = tables.get(table.name());
    if (named == null) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "no such table").asException();
    } else if (named.id() != table.id() || floors.getOrDefault(table.id(), from).isAfter(from)) {
      throw Refusal.of(RefusalCode.HISTORY_GONE, "the history is gone").asException();
    }
  }

  private static SavedRows.Row toRow(Write write) throws FormatException {
    return new SavedRows.Row(
        KeyTuple.encode(write.key),
        write.at,
        write.documents.isEmpty()
            ? List.of()
            : List.of(DocumentCodec.encode(write.documents.get(0))));
  }
}
