package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a stored table means to SQL. Every SQL object, even a view or a function, is a stored table
 * with such a definition, and the {@code Body} says which kind it is. {@link DefinitionCodec} has
 * its bytes.
 *
 * @param id a random number by which other definitions refer to this one. Unlike the table's id and
 *     name, it survives loads, restores and renames. It is 0 if no definition is stored
 * @param storedName the name of the table for which the definition was written. It differs from the
 *     table's present name if a restore has stored a copy under another name
 * @param name the SQL name, without its schema
 * @param comments by a number that is called their subject here: 0 for the object, a column's
 *     number, or the negated number of a {@link Part}, such as an index, constraint or trigger.
 *     Subjects from 65,536 on store other remarks in the same way
 * @param namedIds for each name in the texts of the body, the id of the object that it means; see
 *     {@link Dependencies}. Definitions of 0.3.0 have none
 * @param severed the foreign keys and restrictive policies that the drops of other objects have
 *     removed, for an undrop
 * @param droppedColumns those that can be undropped, the oldest drop first
 * @param collation the default of a database, or that under which a table was made; empty for C. It
 *     is marked as the default (its derivation is {@code DEFAULT}), unless a restore or an undrop
 *     has brought the table into a database with another default
 * @param protection the object's owner and privileges
 */
public record ObjectDefinition(
    long id,
    TableName storedName,
    String name,
    SortedMap<Integer, String> comments,
    Body body,
    SortedMap<String, Long> namedIds,
    List<Part> severed,
    List<DroppedColumn> droppedColumns,
    Optional<Collation> collation,
    Protection protection) {
  private static final int UNLOGGED_SUBJECT = 1 << 16;

  /**
   * Added to a subject, it gives the subject of its {@link Hints}: options of PostgreSQL such as
   * {@code fillfactor}, which have no effect here.
   */
  static final int HINT_SUBJECTS = 1 << 17;

  /** The subject of a comment on the row type of a table or view. */
  public static final int ROW_TYPE_SUBJECT = UNLOGGED_SUBJECT + 1;

  public ObjectDefinition {
    comments = ImmutableSortedMap.copyOf(comments);
    namedIds = ImmutableSortedMap.copyOf(namedIds);
    severed = List.copyOf(severed);
    droppedColumns = List.copyOf(droppedColumns);
  }

  public ObjectDefinition(
      long id, TableName storedName, String name, SortedMap<Integer, String> comments, Body body) {
    this(
        id,
        storedName,
        name,
        comments,
        body,
        ImmutableSortedMap.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        Protection.NONE);
  }

  /** The kind of the object, with its properties. */
  public sealed interface Body
      permits AddOn,
          RoleDefinition,
          TableDefinition,
          FunctionDefinition,
          SequenceDefinition,
          Entries,
          Query,
          Materialized,
          Labels,
          TypeDefinition,
          Namespace,
          DatabaseState {}

  /**
   * The hidden table of an index.
   *
   * @param owner the id of the indexed table
   * @param isFilled whether it has the entries of all rows
   * @param filledAt since when, by the clock of the node that filled it. Empty before level 4
   */
  public record Entries(long owner, boolean isFilled, Optional<HlcTimestamp> filledAt)
      implements Body {
    /** The {@link #filledAt} of a stored table; empty unless that is a filled index. */
    public static Optional<HlcTimestamp> fillOf(TableSpec table) {
      return DefinitionCodec.peek(table).flatMap(ObjectDefinition::filledAt);
    }
  }

  /**
   * A view.
   *
   * @param searchPath that with which its text was written
   * @param uses the tables and views that it names
   */
  public record Query(
      String text, List<String> searchPath, List<SqlColumn> columns, SortedMap<TableName, Use> uses)
      implements Body {
    public Query withText(String other, List<String> path) {
      return new Query(other, path, columns, uses);
    }

    public Query renaming(UnaryOperator<TableName> names) {
      SortedMap<TableName, Use> renamed = new TreeMap<>();
      uses.forEach((name, use) -> renamed.put(names.apply(name), use));
      return new Query(text, searchPath, columns, renamed);
    }
  }

  /**
   * What a view uses of a relation.
   *
   * @param width the number of columns that the relation had when the view was created
   * @param columns the numbers of the columns that it names, also through a star
   */
  public record Use(int width, List<Integer> columns) {}

  /**
   * The hidden table of a materialized view.
   *
   * @param owner the id of the table that has the view's rows
   * @param continuousIn the time zone of a continuous view's expressions; empty for other views
   * @param isPopulated false from {@code WITH NO DATA} until the first refresh
   */
  public record Materialized(
      long owner, Query query, Optional<ZoneId> continuousIn, boolean isPopulated) implements Body {
    public Materialized with(Query other) {
      return new Materialized(owner, other, continuousIn, isPopulated);
    }

    public Materialized populated(boolean other) {
      return new Materialized(owner, query, continuousIn, other);
    }
  }

  /** An enum type. */
  public record Labels(List<String> labels) implements Body {}

  /** A schema. It gives its name to the namespace that holds it. */
  public record Namespace() implements Body {}

  /**
   * A {@link Database}.
   *
   * @param isDropped whether only its name is left, so that connections are refused
   */
  public record DatabaseState(
      boolean isDropped,
      boolean isTemplate,
      boolean allowsConnections,
      Map<String, String> settings)
      implements Body {
    public DatabaseState withSettings(Map<String, String> other) {
      return new DatabaseState(isDropped, isTemplate, allowsConnections, other);
    }
  }

  public ObjectDefinition with(Body other) {
    return new ObjectDefinition(
        id,
        storedName,
        name,
        comments,
        other,
        namedIds,
        severed,
        droppedColumns,
        collation,
        protection);
  }

  public ObjectDefinition with(Protection other) {
    return new ObjectDefinition(
        id, storedName, name, comments, body, namedIds, severed, droppedColumns, collation, other);
  }

  public List<Part.Policy> policies() {
    return body instanceof TableDefinition table
        ? ImmutableList.copyOf(Iterables.filter(table.parts(), Part.Policy.class))
        : List.of();
  }

  /** The roles that its protection and its policies name. */
  List<String> roles() {
    return Stream.concat(
            protection.roles(), policies().stream().flatMap(policy -> policy.roles().stream()))
        .filter(role -> !role.equals(Acl.PUBLIC))
        .distinct()
        .toList();
  }

  public ObjectDefinition withId(long other) {
    return new ObjectDefinition(
        other,
        storedName,
        name,
        comments,
        body,
        namedIds,
        severed,
        droppedColumns,
        collation,
        protection);
  }

  ObjectDefinition withNamedIds(SortedMap<String, Long> other) {
    return new ObjectDefinition(
        id,
        storedName,
        name,
        comments,
        body,
        other,
        severed,
        droppedColumns,
        collation,
        protection);
  }

  public ObjectDefinition withSevered(List<Part> other) {
    return new ObjectDefinition(
        id,
        storedName,
        name,
        comments,
        body,
        namedIds,
        other,
        droppedColumns,
        collation,
        protection);
  }

  public ObjectDefinition withDroppedColumns(List<DroppedColumn> other) {
    return new ObjectDefinition(
        id, storedName, name, comments, body, namedIds, severed, other, collation, protection);
  }

  public boolean hasDefaultCollation() {
    return body instanceof TableDefinition || body instanceof DatabaseState;
  }

  public Collation defaultCollation() {
    return collation.orElse(Collation.C).asDefault();
  }

  public ObjectDefinition withCollation(Collation other) {
    return new ObjectDefinition(
        id,
        storedName,
        name,
        comments,
        body,
        namedIds,
        severed,
        droppedColumns,
        Optional.of(other).filter(any -> !other.equals(Collation.C.asDefault())),
        protection);
  }

  Optional<Locality> locality() {
    return body instanceof TableDefinition table ? table.locality() : Optional.empty();
  }

  /** The locality of a stored table with homes by row. */
  public static Optional<Locality> rowHomesOf(TableSpec table) {
    return DefinitionCodec.peek(table)
        .flatMap(ObjectDefinition::locality)
        .filter(own -> !own.isGlobal());
  }

  Optional<HlcTimestamp> filledAt() {
    return body instanceof Entries entries ? entries.filledAt() : Optional.empty();
  }

  /**
   * Whether it needs the format of localities: it has a locality, or is a sequence with settings
   * that only this format stores. Those are a count of setbacks (events such as failovers, which
   * can lose a counter's last writes), the homes of a regional sequence, and a {@code CACHE} other
   * than 1.
   */
  boolean needsLocalities() {
    return body instanceof SequenceDefinition sequence
        ? (sequence.setbacks() != 0 || sequence.homes().isPresent() || sequence.cache() != 1)
        : locality().isPresent();
  }

  /** The columns and parts of a table, composite type or domain. */
  public Optional<TableDefinition> shape() {
    if (body instanceof TypeDefinition type) {
      return Optional.of(type.shape());
    }
    return body instanceof TableDefinition table ? Optional.of(table) : Optional.empty();
  }

  public ObjectDefinition withShape(TableDefinition other) {
    return with(
        body instanceof TypeDefinition type ? new TypeDefinition(type.isDomain(), other) : other);
  }

  /** The columns of a view or a {@link #shape}. */
  public List<SqlColumn> columns() {
    return body instanceof Query view
        ? view.columns()
        : shape().map(TableDefinition::columns).orElse(List.of());
  }

  /** Whether it is an enum, a composite type or a domain. */
  public boolean isType() {
    return body instanceof Labels || body instanceof TypeDefinition;
  }

  /**
   * Whether this version of a type accepts all values of another version. An enum must have all the
   * other's labels, and a domain no further constraints. True for all other objects.
   */
  public boolean allowsValuesOf(ObjectDefinition other) {
    if (body instanceof Labels own && other.body instanceof Labels theirs) {
      return own.labels().containsAll(theirs.labels());
    }
    return !(body instanceof TypeDefinition own
            && own.isDomain()
            && other.body instanceof TypeDefinition theirs)
        || own.allowsValuesOf(theirs);
  }

  /**
   * Whether it defines a composite type or a domain, or has a column whose type needs the format
   * feature {@code SQL_OBJECTS}.
   */
  public boolean hasNewTypes() {
    return body instanceof TypeDefinition
        || columns().stream()
            .anyMatch(column ->
                column.type().needsSqlObjects()
                    || column.type().hasDomains()
                    || column.type().collation().isPresent());
  }

  /**
   * The lowest format level at which a cluster may store it. The first test that matches decides,
   * so features of higher levels must be tested first. The first two tests give level 5, and {@code
   * DEFINITIONS} is level 3. All others give level 4, so their order among each other does not
   * matter.
   */
  public int formatLevel() {
    if (shape().filter(TableDefinition::isInPartitioning).isPresent()) {
      return FormatFeature.PARTITIONED_TABLES.level();
    } else if (hasMoreExtensions()) {
      return FormatFeature.MORE_EXTENSIONS.level();
    } else if (!protection.equals(Protection.NONE)
        || body instanceof RoleDefinition
        || !policies().isEmpty()) {
      return FormatFeature.SQL_OBJECTS.level();
    } else if (body instanceof DatabaseState) {
      return FormatFeature.DATABASES.level();
    } else if (columns().stream().anyMatch(SqlColumn::isGenerated)) {
      return FormatFeature.SQL_OBJECTS.level();
    } else if (body instanceof FunctionDefinition) {
      return FormatFeature.SQL_OBJECTS.level();
    } else if (filledAt().isPresent()) {
      return FormatFeature.WEAK_READS.level();
    } else if (collation.isPresent() || body instanceof AddOn || hasNewTypes()) {
      return FormatFeature.SQL_OBJECTS.level();
    } else if (needsLocalities()) {
      return FormatFeature.LOCALITIES.level();
    } else if (body instanceof TableDefinition table
        && table.parts().stream().anyMatch(part -> part.deferral().isDeferrable())) {
      return FormatFeature.DEFERRABLE_CONSTRAINTS.level();
    } else if (body instanceof TableDefinition table
        && table.parts().stream()
            .anyMatch(
                part -> part instanceof Part.Indexed index && index.storedShape().isPresent())) {
      return FormatFeature.INDEX_SHAPES.level();
    } else if (body instanceof TableDefinition table
        && table.parts().stream()
            .anyMatch(part -> part instanceof Part.Trigger || part instanceof Part.DisabledKeys)) {
      return FormatFeature.SQL_OBJECTS.level();
    } else if (!droppedColumns.isEmpty()) {
      return FormatFeature.UNDROPS_FROM_HISTORY.level();
    }
    return namedIds.isEmpty() && severed.isEmpty()
        ? FormatFeature.DEFINITIONS.level()
        : FormatFeature.REFERENCES_BY_ID.level();
  }

  /**
   * Whether it needs the format feature {@code MORE_EXTENSIONS}. That is so for an extension of
   * that feature, for an object with a column of one of its types, and for a function that takes a
   * {@code record} or has such a type. It is also so for a table with an exclusion constraint, or
   * with an index whose key columns or operator classes need the feature.
   */
  private boolean hasMoreExtensions() {
    return (body instanceof Extension extension
            && extension.feature() == FormatFeature.MORE_EXTENSIONS)
        || columns().stream().anyMatch(column -> column.type().needsMoreExtensions())
        || (body instanceof FunctionDefinition function
            && (function.takesRecord()
                || function.types().stream().anyMatch(Type::needsMoreExtensions)))
        || shape().stream()
            .flatMap(table -> table.parts().stream())
            .anyMatch(part ->
                part instanceof Part.Indexed index
                    && (index.kind() == Index.Kind.EXCLUSION
                        || hasNewKeys(index.shape())
                        || OperatorClasses.needsMoreExtensions(index.shape())));
  }

  /**
   * Whether the index has a key column whose type can be indexed only with {@code MORE_EXTENSIONS}.
   * Those are the types that contain a {@code tsvector} or a composite type. A plain {@code
   * tsvector} in an inverted index does not count, because that needs no such feature.
   */
  private boolean hasNewKeys(IndexShape shape) {
    return columns().stream()
        .filter(column -> shape.plainKeys().contains(column.number()))
        .map(SqlColumn::type)
        .filter(type -> !shape.method().isInverted() || !type.is(Types.TSVECTOR))
        .anyMatch(KeyValues::needsMoreExtensions);
  }

  /** The id of the table with which this object is dropped. */
  public Optional<Long> owner() {
    if (body instanceof Entries entries) {
      return Optional.of(entries.owner());
    } else if (body instanceof Materialized view) {
      return Optional.of(view.owner());
    }
    return body instanceof SequenceDefinition sequence
        ? sequence.owner().map(SequenceDefinition.Owner::table)
        : Optional.empty();
  }

  public ObjectDefinition named(TableName otherStoredName, String otherName) {
    return new ObjectDefinition(
        id,
        otherStoredName,
        otherName,
        comments,
        body,
        namedIds,
        severed,
        droppedColumns,
        collation,
        protection);
  }

  /** The same with other stored names, and without what only an undrop needs. */
  ObjectDefinition copy(UnaryOperator<TableName> names) {
    Body renamed = body;
    if (body instanceof Query query) {
      renamed = query.renaming(names);
    } else if (body instanceof Materialized view) {
      renamed = view.with(view.query().renaming(names));
    }
    return new ObjectDefinition(id, names.apply(storedName), name, comments, renamed)
        .withCollation(defaultCollation())
        .with(protection);
  }

  /** All tables are durable, so {@code UNLOGGED} is only a remark, stored like a comment. */
  public boolean isUnlogged() {
    return comments.containsKey(UNLOGGED_SUBJECT);
  }

  public ObjectDefinition withUnlogged(boolean isUnlogged) {
    return withComment(UNLOGGED_SUBJECT, Optional.of("").filter(any -> isUnlogged));
  }

  /** Without the comment and the hints of a column or part that is dropped. */
  public ObjectDefinition withoutRemarks(int subject) {
    return withComment(subject, Optional.empty())
        .withComment(HINT_SUBJECTS + subject, Optional.empty());
  }

  public ObjectDefinition withComment(int subject, Optional<String> text) {
    SortedMap<Integer, String> changed = new TreeMap<>(comments);
    changed.compute(subject, (_, before) -> text.orElse(null));
    return new ObjectDefinition(
        id,
        storedName,
        name,
        changed,
        body,
        namedIds,
        severed,
        droppedColumns,
        collation,
        protection);
  }
}
