package dev.isochrone.sql.schema;

import com.google.common.base.Suppliers;
import com.google.common.collect.Streams;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table of SQL, with its columns, indexes, partitions and homes resolved from its stored
 * definition. Equal only to itself; each {@link Schema} has its own. Partitions here are those of
 * {@code PARTITION BY}.
 *
 * <p>A column has a <b>number</b>, which never changes and is used in definitions. It also has a
 * <b>position</b>: its index in {@link #columns} and in a row, which shifts when an earlier column
 * is dropped.
 *
 * <p>A <b>part</b> is anything that the definition lists besides the columns: an index, a
 * constraint, a trigger, a policy, or the table's role in {@code PARTITION BY}. An index is
 * <b>valid</b> once the rows that existed before it have been indexed. The <b>stored key</b> is the
 * key under which the rows are stored. The entries of other indexes are in hidden tables.
 */
public final class Table implements Relation {
  private final SqlObject object;
  private final TableDefinition definition;
  private final List<Index> allIndexes;
  private final List<Index> indexes;
  private final Index primary;
  private final List<Part.Trigger> triggers;
  private final RowCodec codec;
  private final Border border;
  private final List<String> homes;
  private final Optional<Materialization> materialization;
  private final Optional<Part.PartitionBy> partitionBy;
  private final Optional<Part.PartitionOf> partitionOf;

  // These need other tables of the schema, so they are found on demand.
  private final Supplier<List<Table>> partitions;
  private final Supplier<Optional<Table>> partitionParent;
  private final Supplier<PartitionMap> partitionMap;
  private final Supplier<List<@Nullable Object>> bound;

  private final Map<Class<?>, Object> derived = new ConcurrentHashMap<>();

  /** {@code entries} finds the hidden table of an index by its id, and {@code tables} any other. */
  Table(
      SqlObject object,
      LongFunction<Optional<TableSpec>> entries,
      LongFunction<Optional<Table>> tables,
      Optional<Materialization> materialization,
      Border border,
      BiFunction<Table, String, Formula> binder) {
    this.object = object;
    this.materialization = materialization;
    this.definition = (TableDefinition) object.definition().body();
    this.border = border;
    this.partitionBy = parts(Part.PartitionBy.class).stream().findAny();
    this.partitionOf = parts(Part.PartitionOf.class).stream().findAny();
    this.partitions = Suppliers.memoize(() -> findPartitions(tables));
    this.partitionParent =
        Suppliers.memoize(() ->
            partitionOf
                .flatMap(of -> tables.apply(of.parent()))
                .filter(parent -> parent.hasPartition(this)));
    this.partitionMap = Suppliers.memoize(() -> new PartitionMap(this));
    this.bound = Suppliers.memoize(() -> evaluateBound(binder));
    this.triggers =
        parts(Part.Trigger.class).stream()
            .filter(any -> !object.isCopy())
            .sorted(Comparator.comparing(Part::name))
            .toList();
    this.homes =
        border.narrow(object.spec(), definition.locality().map(Locality::homes).orElse(List.of()));
    this.codec = new RowCodec(object.spec(), definition.columns());
    // The indexes as readers use them. False sorts first, so a primary key that is also the stored
    // key is at the front.
    List<Index> read =
        parts(Part.Indexed.class).stream()
            .map(part -> Index.of(this, part, entries.apply(part.entries()), binder))
            .sorted(
                Comparator.comparing(
                    index -> !(index.isKey() && index.kind() == Index.Kind.PRIMARY)))
            .toList();
    // An index that readers serve from the stored key has no entries to write, but can have claims.
    // Writers then maintain the index of these claims instead.
    this.allIndexes =
        read.stream()
            .map(index -> index.claims().filter(any -> index.isKey()).orElse(index))
            .toList();
    this.indexes = read.stream().filter(Index::isValid).toList();
    // The stored key of a table whose rows have a hidden key. It has no columns.
    Part.Indexed hidden =
        new Part.Indexed(0, "", List.of(), true, Index.Kind.PRIMARY, List.of(), 0);
    this.primary =
        indexes.stream()
            .filter(Index::isKey)
            .findFirst()
            .orElseGet(() -> Index.of(this, hidden, Optional.empty(), binder));
  }

  private List<Table> findPartitions(LongFunction<Optional<Table>> tables) {
    return partitionBy.stream()
        .flatMap(by -> by.partitions().stream())
        .flatMap(id -> tables.apply(id).stream())
        .filter(this::hasPartition)
        .toList();
  }

  private List<@Nullable Object> evaluateBound(BiFunction<Table, String, Formula> binder) {
    List<@Nullable Object> values = new ArrayList<>();
    for (String text : partitionOf().values()) {
      values.add(
          text.isEmpty()
              ? null
              : binder.apply(this, text).valueOf(new Object[columns().size()], () -> {}));
    }
    return Collections.unmodifiableList(values);
  }

  /** The values of {@link #partitionOf}, with null for an open end. */
  public List<@Nullable Object> bound() {
    return bound.get();
  }

  /**
   * Whether another table is a partition of this one. The definitions of both must say so. A
   * restored copy has the id of its original, and is left out.
   */
  private boolean hasPartition(Table other) {
    return !object.isCopy()
        && !other.object.isCopy()
        && other.partitionOf.filter(of -> of.parent() == id()).isPresent()
        && partitionBy.filter(by -> by.partitions().contains(other.id())).isPresent();
  }

  public boolean isPartitioned() {
    return partitionBy.isPresent();
  }

  /** Only for a table that {@link #isPartitioned}. */
  public Part.PartitionBy partitionBy() {
    return partitionBy.orElseThrow();
  }

  /** Only for a table with a {@link #partitionParent}. */
  public Part.PartitionOf partitionOf() {
    return partitionOf.orElseThrow();
  }

  /** In the order in which they were attached. Empty unless it is partitioned. */
  public List<Table> partitions() {
    return partitions.get();
  }

  /** This table, and then its partitions. */
  public List<Table> withPartitions() {
    return isPartitioned()
        ? Stream.concat(Stream.of(this), partitions().stream()).toList()
        : List.of(this);
  }

  /** The table of which it is a partition. */
  public Optional<Table> partitionParent() {
    return partitionParent.get();
  }

  /** Only for a table that {@link #isPartitioned}. */
  public PartitionMap partitionMap() {
    return partitionMap.get();
  }

  /** The table that stores a row which was read from this one: itself, or a partition. */
  public Table holderOf(@Nullable Object[] row) {
    return !isPartitioned()
        ? this
        : partitionMap()
            .ofRow(row)
            .orElseThrow(() ->
                SqlState.SERIALIZATION_FAILURE.error(
                    "the partitions of \"%s\" have changed meanwhile", name()));
  }

  /** Refuses work that would see only this table, and so miss the rows of its partitions. */
  public void checkNotPartitioned(String what) {
    if (isPartitioned()) {
      throw SqlException.notSupported(what + " for the partitioned table \"" + name() + "\"")
          .withHint("Name its partitions instead.");
    }
  }

  public SqlObject object() {
    return object;
  }

  public TableDefinition definition() {
    return definition;
  }

  /** See {@link ObjectDefinition#id}. */
  public long id() {
    return object.definition().id();
  }

  @Override
  public int oid() {
    return object.oid();
  }

  public int oid(Part part) {
    return oid() + part.number();
  }

  @Override
  public String schema() {
    return object.schema();
  }

  @Override
  public String name() {
    return object.name();
  }

  @Override
  public TableSpec spec() {
    return object.spec();
  }

  /** Present if it is a materialized view. */
  public Optional<Materialization> materialization() {
    return materialization;
  }

  /** The stored table, and its hidden tables. */
  public List<TableSpec> specs() {
    return Streams.concat(
            Stream.of(spec()),
            allIndexes.stream().filter(Index::hasEntries).map(index -> index.entries().spec()),
            materialization.stream().map(view -> view.state().spec()))
        .toList();
  }

  /** Throws while a restore has yet to bring rows, constraints and row security. */
  public void checkRestored() {
    if (spec().attributes().isBeingRestored()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error("table \"%s\" is being restored", name())
          .withHint("If 'isochrone restore' was interrupted, run it again, or drop the table.");
    }
  }

  /** Whether an ordinary session may fire a trigger by this kind of change. */
  public boolean hasTriggerOn(Event event) {
    return triggers().stream()
        .anyMatch(each ->
            each.mode().fires(/* isReplica= */ false) && each.shape().events().contains(event));
  }

  /**
   * Whether the stored table is this one, with the same columns, indexes and constraints. Its
   * definition may differ in comments and privileges, which {@code keepsWrites} ignores.
   */
  public boolean hasDefinitionOf(TableSpec other) {
    return spec().id() == other.id()
        && spec().columns().equals(other.columns())
        && (spec().attributes().definition().equals(other.attributes().definition())
            || Compatibility.keepsWrites(spec(), other));
  }

  public RowCodec codec() {
    return codec;
  }

  public List<SqlColumn> columns() {
    return definition.columns();
  }

  /** The columns of the catalog, of {@code *}, and of a write that names none. */
  public List<SqlColumn> visibleColumns() {
    return columns().stream().filter(column -> !isHidden(column)).toList();
  }

  public boolean isHidden(SqlColumn column) {
    return locality().filter(own -> own.isHidden() && own.column() == column.number()).isPresent();
  }

  public Optional<SqlColumn> column(String name) {
    return columns().stream().filter(column -> column.name().equals(name)).findFirst();
  }

  /** The names and types of the columns. */
  public List<Type.Field> fields() {
    return columns().stream().map(column -> new Type.Field(column.name(), column.type())).toList();
  }

  /** The position in {@link #columns} of the column with this number. */
  public int position(int number) {
    for (int i = 0; i < columns().size(); i++) {
      if (columns().get(i).number() == number) {
        return i;
      }
    }
    throw new IllegalArgumentException("no column has the number " + number);
  }

  public List<Integer> positions(List<Integer> numbers) {
    return numbers.stream().map(this::position).toList();
  }

  /**
   * The stored key. It has no columns if it is hidden: the table then has no primary key, or an
   * index enforces it.
   */
  public Index primary() {
    return primary;
  }

  /** The positions of the primary key's columns, whether or not it is the stored key. */
  public List<Integer> primaryKeyColumns() {
    return indexes.stream()
        .filter(index -> index.kind() == Index.Kind.PRIMARY)
        .findFirst()
        .orElse(primary)
        .columns();
  }

  /** The valid indexes. The stored key is the first, unless it is hidden. */
  public List<Index> indexes() {
    return indexes;
  }

  /**
   * The indexes that writers maintain, including those that are not valid yet. If the stored key
   * has claims, the index of these claims takes its place.
   */
  public List<Index> allIndexes() {
    return allIndexes;
  }

  /**
   * A valid unique index with the columns that have these numbers, in any order. It is neither
   * partial nor deferrable.
   */
  public Optional<Index> uniqueIndex(List<Integer> numbers) {
    return indexes.stream()
        .filter(index -> index.isUnique() && index.isPlain() && !index.isDeferrable())
        .filter(index -> index.kind() != Index.Kind.EXCLUSION)
        .filter(index -> index.columns().size() == numbers.size())
        .filter(index -> numbers.containsAll(index.shape().plainKeys()))
        .findFirst();
  }

  /**
   * The constraint with this name. Policies are no constraints, and neither are indexes and
   * triggers that were not declared as constraints.
   */
  public Optional<Part> constraint(String name) {
    return definition.parts().stream()
        .filter(part -> !(part instanceof Part.Policy))
        .filter(part -> part.name().equals(name))
        .filter(part ->
            !(part instanceof Part.Trigger trigger) || trigger.shape().constraint().isPresent())
        .filter(part -> !(part instanceof Part.Indexed index) || index.kind().isConstraint())
        .findFirst();
  }

  /** In the order in which they fire. Those of a restored copy belong to its original. */
  public List<Part.Trigger> triggers() {
    return triggers;
  }

  /** The parts of one kind. */
  public <T extends Part> List<T> parts(Class<T> kind) {
    return definition.parts().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  @Override
  public Optional<String> comment() {
    return object.comment(0);
  }

  public Optional<String> comment(SqlColumn column) {
    return object.comment(column.number());
  }

  public Optional<String> comment(Part part) {
    return object.comment(-part.number());
  }

  /** Caches one value of each class that depends only on the schema, such as bound checks. */
  public <T> T derived(Class<T> type, Supplier<T> compute) {
    return type.cast(derived.computeIfAbsent(type, _ -> compute.get()));
  }

  public Optional<Locality> locality() {
    return definition.locality();
  }

  public boolean isGlobal() {
    return locality().filter(Locality::isGlobal).isPresent();
  }

  /** The home of its locality in which a region looks first, and puts its new rows. */
  public String nearHome(Region region) {
    return HomeKeys.ofRegion(spec(), homes(), region.name()).orElseGet(this::anchor);
  }

  /**
   * The {@link Locality#anchor}, or the home that stands in for it in this residency domain. The
   * anchor is the home that regions without a home of their own use.
   */
  public String anchor() {
    String anchor = locality().orElseThrow().anchor();
    return homes.contains(anchor) ? anchor : homes.get(0);
  }

  /**
   * The {@link Locality#arbiter} of a value, or the {@code anchor} if that home is in another
   * residency domain.
   */
  public String arbiter(@Nullable Object value) {
    String arbiter = locality().orElseThrow().arbiter(value);
    return homes.contains(arbiter) ? arbiter : anchor();
  }

  public Border border() {
    return border;
  }

  /** The homes from which a region gets each row once. Empty without a locality. */
  public List<String> homesScannedBy(Region region) {
    return isGlobal() ? List.of(nearHome(region)) : homes();
  }

  /**
   * How many keys each new row adds to a transaction, with its index entries. A global table stores
   * each of these once under every home.
   */
  public long keysPerRow() {
    long entries =
        allIndexes().stream().filter(index -> index.hasEntries() && !index.isPartial()).count();
    return (1 + entries) * (isGlobal() ? homes().size() : 1);
  }

  /** Whether it has a locality that gives each row one home. */
  public boolean isByRow() {
    return locality().isPresent() && !isGlobal();
  }

  /** The homes of its locality, if it has one, without those of other residency domains. */
  public List<String> homes() {
    return homes;
  }

  /** The position of the column of its locality. */
  public int homePosition() {
    return position(locality().orElseThrow().column());
  }

  /** The position of the column whose foreign key gives a row its home. */
  public OptionalInt parentPosition() {
    return locality().filter(Locality::isInherited).stream()
        .mapToInt(own -> position(own.parentColumn()))
        .findAny();
  }

  /**
   * The position of the key's first column, if its value alone decides a row's home: the table's
   * home rule reads that column, and no other.
   */
  public OptionalInt homeColumn() {
    KeyColumn first = spec().key().get(0);
    return IntStream.range(0, columns().size())
        .filter(i -> columns().get(i).field().equals(first.name()))
        .filter(any -> spec().placement().rule().columns().equals(List.of(first)))
        .findAny();
  }
}
