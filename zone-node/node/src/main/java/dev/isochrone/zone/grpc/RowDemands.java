package dev.isochrone.zone.grpc;

import dev.isochrone.api.v1.Condition;
import dev.isochrone.api.v1.Consistency;
import dev.isochrone.api.v1.DeleteRequest;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.ListVersionsRequest;
import dev.isochrone.api.v1.PatchRequest;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.ReadFeedRequest;
import dev.isochrone.api.v1.RowWrite;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.Table;
import dev.isochrone.api.v1.WriteRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.wire.FeedWire;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.cluster.TableWire;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates requests for tables and rows into {@link Demand}s, which access control checks before
 * the request is served. A demand has the actions that the caller needs, and a {@link Target}: the
 * table, its residency domain, and the homes of the rows. Grants can have conditions on these. For
 * example, a conditional put of a row in eu-west demands {@code read} and {@code write} on that
 * table with the home eu-west.
 *
 * <p>This class refuses nothing. If a part of a request is invalid, such as a key, the demand is so
 * wide that only a grant without a condition on that part meets it. The service then refuses the
 * request.
 *
 * @param clock tells recent moments from those that need the action {@code history}
 */
public record RowDemands(Directory directory, PhysicalClock clock) {
  /**
   * How far back a caller may read without the action {@code history}. A caller needs such reads to
   * read more rows at the moment of a snapshot, and a transaction can read as far back anyway.
   */
  private static final Duration RECENT = Duration.ofMinutes(5);

  private static final Set<Action> READ_AND_HISTORY = Set.of(Action.READ, Action.HISTORY);
  private static final Set<Action> READ = Set.of(Action.READ);
  private static final Set<Action> WRITE = Set.of(Action.WRITE);
  private static final Set<Action> DELETE = Set.of(Action.DELETE);
  private static final Set<Action> READ_AND_WRITE = Set.of(Action.READ, Action.WRITE);
  private static final Set<Action> READ_AND_DELETE = Set.of(Action.READ, Action.DELETE);

  public Demand get(GetRequest get) {
    Demand present = rows(READ, AuditLevel.ALL, get.getTable(), List.of(get.getKey()));
    return get.getConsistency().getLevel() == Consistency.Level.AS_OF
        ? asOf(present, new HlcTimestamp(Math.max(0, get.getConsistency().getAsOfHlc())))
        : present;
  }

  public Demand versions(ListVersionsRequest list) {
    return rows(READ_AND_HISTORY, AuditLevel.ALL, list.getTable(), List.of(list.getKey()));
  }

  /** Turns the demand of a read of the present into that of the same read as of a moment. */
  public Demand asOf(Demand present, HlcTimestamp moment) {
    boolean isRecent = moment.millis() >= clock.millis() - RECENT.toMillis();
    return new Demand(
        isRecent ? READ : READ_AND_HISTORY,
        present.target(),
        present.level(),
        present.keys(),
        "as of " + Instant.ofEpochMilli(moment.millis()));
  }

  public Demand put(PutRequest put) {
    return rows(
            reads(put.getCondition()) ? READ_AND_WRITE : WRITE,
            AuditLevel.WRITES,
            put.getTable(),
            List.of(put.getKey()))
        .inSession(put.getHeader().getSession());
  }

  public Demand merge(PutRequest merge) {
    return rows(READ_AND_WRITE, AuditLevel.WRITES, merge.getTable(), List.of(merge.getKey()));
  }

  /**
   * In a table of SQL, a patch also needs {@code read}: it runs as a merge, and a violated
   * constraint can reveal the row's other columns.
   */
  public Demand patch(PatchRequest patch) {
    boolean isMerge =
        name(patch.getTable())
            .flatMap(directory::table)
            .filter(table -> table.attributes().hasDefinition())
            .isPresent();
    return rows(
            isMerge || reads(patch.getCondition()) ? READ_AND_WRITE : WRITE,
            AuditLevel.WRITES,
            patch.getTable(),
            List.of(patch.getKey()))
        .inSession(patch.getHeader().getSession());
  }

  public Demand delete(DeleteRequest delete) {
    return rows(
            reads(delete.getCondition()) ? READ_AND_DELETE : DELETE,
            AuditLevel.WRITES,
            delete.getTable(),
            List.of(delete.getKey()))
        .inSession(delete.getHeader().getSession());
  }

  public Demand write(WriteRequest write) {
    Set<Action> actions = EnumSet.noneOf(Action.class);
    List<Key> keys = new ArrayList<>(write.getRowCount());
    for (RowWrite row : write.getRowList()) {
      actions.add(row.hasDocument() ? Action.WRITE : Action.DELETE);
      if (reads(row.getCondition())) {
        actions.add(Action.READ);
      }
      keys.add(row.getKey());
    }
    return rows(actions.isEmpty() ? WRITE : actions, AuditLevel.WRITES, write.getTable(), keys)
        .inSession(write.getHeader().getSession());
  }

  /** A statement of a transaction needs what the same request needs outside one. */
  public Demand get(Statement.Get get) {
    return rows(READ, AuditLevel.ALL, get.getTable(), get.getKeyList());
  }

  /** A lock holds up the row's writers, so only a writer may take it. */
  public Demand lock(Statement.Get get) {
    return rows(WRITE, AuditLevel.ALL, get.getTable(), get.getKeyList());
  }

  public Demand put(Statement.Put put) {
    return rows(WRITE, AuditLevel.WRITES, put.getTable(), List.of(put.getKey()));
  }

  public Demand delete(Statement.Delete delete) {
    return rows(DELETE, AuditLevel.WRITES, delete.getTable(), List.of(delete.getKey()));
  }

  /**
   * Whether a write also needs {@code read}. That holds for any condition, because a failed
   * condition returns the row.
   */
  private static boolean reads(Condition condition) {
    return condition.getIsCase() != Condition.IsCase.IS_NOT_SET;
  }

  /**
   * A scan within one partition key concerns only that key's home. Any other scan concerns all
   * homes of its table, or of the domain that it names.
   */
  public Demand scan(ScanRequest scan) {
    var parsed = valueOf(ScanWire.fromProto(scan, () -> "scan"));
    Target target =
        range(scan.getTable(), parsed.map(request -> request.range()), scan.getDomain());
    Demand present = new Demand(READ, target, AuditLevel.ALL, max -> List.of(), "");
    return parsed.flatMap(request -> request.moment()).map(at -> asOf(present, at)).orElse(present);
  }

  /**
   * A feed always needs {@code history}, however recent its start, because it shows replaced
   * versions of rows.
   */
  public Demand feed(ReadFeedRequest feed) {
    var range =
        valueOf(FeedWire.fromProto(feed, () -> "feed")).map(request -> request.scope().range());
    Target target = range(feed.getTable(), range, feed.getDomain());
    return new Demand(READ_AND_HISTORY, target, AuditLevel.ALL, max -> List.of(), "");
  }

  /**
   * The target of a scan or feed. If the table has homes, and the range is valid and lies within
   * one partition key, the target has only that key's home. In every other case it has all homes of
   * the table, or of the named domain.
   */
  private Target range(String name, Optional<ScanRange> range, String domain) {
    return target(
        name,
        table ->
            range
                .filter(any -> table.placement().locality().isHomed())
                .flatMap(rows -> valueOf(RangePlacement.place(directory, table, rows)))
                .flatMap(RangeLocation::partitionKey)
                .map(key -> Set.of(key.home().region()))
                .orElseGet(() -> homesIn(table, domain)));
  }

  /** All homes of the table, or those in one of its domains. */
  private Set<Region> homesIn(TableSpec table, String domain) {
    return directory.homes(table).stream()
        .filter(home ->
            domain.isEmpty()
                || directory
                    .domain(table, home)
                    .filter(its -> its.name().name().equals(domain))
                    .isPresent())
        .collect(Collectors.toSet());
  }

  /** A request for any rows of a table. */
  public Demand allRows(String table, AuditLevel level, Action... actions) {
    return new Demand(Set.of(actions), table(table), level, max -> List.of(), "");
  }

  /** A request that only shows that a table exists, and where its rows belong. */
  public Demand toSee(String table) {
    return Demand.toSee(table(table));
  }

  /** All rows of the table with this name. */
  public Target table(String name) {
    return target(name, directory::homes);
  }

  /** All rows of the table with this id; the cluster if there is none. */
  public Target table(int id) {
    return directory.table(id).map(this::table).map(Target::byId).orElse(Target.CLUSTER);
  }

  /**
   * All rows of the table with this name, for a request that also names the table's id. If this
   * node knows another table under that name, the target is an unknown table, because residency and
   * homes may differ. Such a target has only a name, so no grant with a condition on those can be
   * met through the other table. An id that the table had before a load still counts, because loads
   * change neither.
   */
  public Target tableIfCurrent(String name, int id) {
    Optional<TableName> parsed = name(name);
    boolean isOther =
        parsed.flatMap(directory::table).filter(table -> !table.hasHadId(id)).isPresent();
    return isOther ? Target.ofUnknown(parsed.orElseThrow()) : table(name);
  }

  /**
   * Like {@code tableIfCurrent}, but also finds a dropped table with this id, under its former name
   * or the name by which it is kept. Grants apply to its former name.
   */
  public Target tableOrDropped(String name, int id) {
    return directory
        .table(id)
        .filter(table -> table.dropped().isPresent())
        .filter(table ->
            Stream.of(table, table.undropped())
                .anyMatch(named -> name(name).equals(Optional.of(named.name()))))
        .map(TableSpec::undropped)
        .map(this::table)
        .orElseGet(() -> tableIfCurrent(name, id));
  }

  public Target table(TableSpec table) {
    return Target.of(table, () -> directory.homes(ownerOf(table))).with(statusOf(table));
  }

  /**
   * Marks a table with row security as {@code UNFILTERED}, because these requests don't pass
   * through its policies.
   */
  private Target.Status statusOf(TableSpec table) {
    // Indexes and the hidden tables of loads count as their table.
    boolean isGuarded =
        table.attributes().hasRowSecurity()
            || (!table.visibleName().equals(table.name())
                && directory
                    .table(table.visibleName())
                    .filter(owner -> owner.attributes().hasRowSecurity())
                    .isPresent());
    return isGuarded ? Target.Status.UNFILTERED : Target.Status.ORDINARY;
  }

  /**
   * The table whose grants apply: the owner of an internal table such as an index, otherwise the
   * table itself.
   */
  public TableSpec ownerOf(TableSpec table) {
    return table.attributes().links().owner().flatMap(directory::table).orElse(table);
  }

  /** All rows of a table, in their present homes and in a new one. */
  public Target tableAndHome(String name, String newHome) {
    return target(
        name,
        table ->
            Stream.concat(
                    directory.homes(table).stream(),
                    Stream.of(newHome).filter(Region::isName).map(Region::new))
                .collect(Collectors.toSet()));
  }

  /**
   * All rows of a table that is to be created. The controllers assign its id and versions, so
   * placeholders stand in for them here.
   */
  public Target newTable(Table definition) {
    Table complete =
        definition.toBuilder()
            .setId(Integer.MAX_VALUE)
            .setRuleVersion(1)
            .setSchemaVersion(1)
            .setPolicyVersion(1)
            .clearLoad()
            .clearDropped()
            .build();
    return valueOf(TableWire.fromProto(complete))
        .map(this::table)
        .orElseGet(() -> name(definition.getName()).map(Target::ofUnknown).orElse(Target.CLUSTER));
  }

  /** The first keys, encoded for the audit log, without those that don't fit the table. */
  public List<Bytes> encode(String table, List<Key> keys, int max) {
    return name(table).flatMap(directory::table).stream()
        .flatMap(spec -> keys.stream().limit(max).flatMap(key -> typed(spec, key).stream()))
        .map(KeyTuple::encode)
        .toList();
  }

  private Demand rows(Set<Action> actions, AuditLevel level, String table, List<Key> keys) {
    return new Demand(
        actions,
        target(table, spec -> homes(spec, keys)),
        level,
        max -> encode(table, keys, max),
        "");
  }

  /**
   * The target for some rows of the table with this name. An invalid name gives the whole cluster,
   * which only grants without conditions cover. A name without a table gives a target that has only
   * that name.
   *
   * @param homes computes the homes of the rows, only when they are needed
   */
  private Target target(String text, Function<TableSpec, Set<Region>> homes) {
    Optional<TableName> name = name(text);
    if (name.isEmpty()) {
      return Target.CLUSTER;
    }
    Optional<TableSpec> table = directory.table(name.get());
    if (table.isEmpty()) {
      return Target.ofUnknown(name.get());
    }
    // An index counts as all rows of its table, because an entry can reveal a row with any home.
    return table.get().attributes().links().owner().isPresent()
        ? table(table.get())
        : Target.of(table.get(), () -> homes.apply(table.get())).with(statusOf(table.get()));
  }

  /**
   * The homes of the rows with these keys. They are all homes of the table if it is multi-master,
   * or if any key can't be placed.
   */
  private Set<Region> homes(TableSpec table, List<Key> keys) {
    if (!table.placement().locality().isHomed()) {
      return directory.homes(table);
    }
    Set<Region> homes = new HashSet<>();
    for (Key key : keys) {
      Optional<RowPlace> place =
          typed(table, key).flatMap(typed -> valueOf(Placement.place(directory, table, typed)));
      if (place.isEmpty()) {
        return directory.homes(table); // For example, the gateway will fill in the region column.
      }
      homes.add(place.get().home().region());
    }
    return homes;
  }

  private static Optional<dev.isochrone.model.key.Key> typed(TableSpec table, Key key) {
    return valueOf(KeyWire.fromProto(key)).flatMap(form -> valueOf(form.in(table)));
  }

  private static Optional<TableName> name(String text) {
    try {
      return Optional.of(RequestWire.table(text));
    } catch (RefusedException e) {
      return Optional.empty();
    }
  }

  private static <T> Optional<T> valueOf(Outcome<T> outcome) {
    return outcome.fold(Optional::of, refusal -> Optional.empty());
  }
}
