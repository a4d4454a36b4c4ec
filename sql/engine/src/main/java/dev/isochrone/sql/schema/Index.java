package dev.isochrone.sql.schema;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.EntryCodec.Space;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of a table, as readers and writers use it. Equal only to itself. It is stored in one of
 * three ways:
 *
 * <ul>
 *   <li>It is the <b>stored key</b> of the table, the key under which the rows themselves are
 *       stored, and needs nothing else ({@code isKey}).
 *   <li>It has a hidden table of <b>entries</b>, which writers maintain ({@link #hasEntries}).
 *   <li>In a multi-master table, each replica derives it from its own rows ({@link CopyIndex}).
 * </ul>
 *
 * <p>With a locality, the stored key of a row begins with its home, and the row's entries are in
 * that home too. So entries keep a value unique only within one home, and a unique index can have a
 * second {@code Index} object for its {@code claims}. These are in the same hidden table, but in
 * the home that is the arbiter of their values.
 *
 * <p>An index whose definition has no {@code storedShape} has entries of the <b>first format</b>,
 * which is older and can express less. A row is an array of the table's column values, followed by
 * its stored key.
 */
public final class Index implements Relation {
  /** All kinds but {@code PLAIN} are unique. */
  public enum Kind {
    PRIMARY,
    UNIQUE_CONSTRAINT,
    UNIQUE,
    PLAIN,
    /** By equality alone. It is a unique constraint that can be partial and have expressions. */
    EXCLUSION;

    public boolean isConstraint() {
      return this == PRIMARY || this == UNIQUE_CONSTRAINT || this == EXCLUSION;
    }
  }

  /**
   * A key, with the order in which it is stored.
   *
   * @param column its position in the table; -1 for an expression
   */
  public record KeyPart(int column, Type type, boolean isDescending, boolean areNullsFirst) {}

  /**
   * The only key in the entries of an inverted index, which has one entry for each token of a row.
   */
  private static final List<KeyPart> TOKEN =
      List.of(new KeyPart(-1, Types.BYTEA, /* isDescending= */ false, /* areNullsFirst= */ false));

  private final Table table;
  private final boolean isKey;
  private final Space space;
  private final Optional<Index> claims;
  private final Part.Indexed definition;
  private final IndexShape shape;
  private final boolean isPlain;
  private final List<Integer> columns;
  private final List<Integer> inputs;

  /** The positions of the columns whose exact values the entries have. */
  private final List<Integer> covered;

  // Texts are bound on demand, because that needs the whole schema.
  private final Supplier<Map<String, Formula>> formulas;
  private final Supplier<List<KeyPart>> keys;
  private final Optional<EntryCodec> entries;

  /**
   * Creates the index that readers use, with its claims if it needs any. If its columns are those
   * of the stored key without the home, readers use that key, and the hidden table has only claims.
   */
  static Index of(
      Table table,
      Part.Indexed part,
      Optional<TableSpec> entries,
      BiFunction<Table, String, Formula> binder) {
    Optional<Index> claims =
        table
            .locality()
            .filter(locality -> !part.isKey() && locality.needsClaims(table.definition(), part))
            .map(any -> new Index(table, part, entries, binder, Space.CLAIMS, Optional.empty()));
    return new Index(
        table,
        part,
        entries,
        binder,
        table.locality().isPresent() ? Space.BY_HOME : Space.PLAIN,
        claims);
  }

  private Index(
      Table table,
      Part.Indexed definition,
      Optional<TableSpec> entries,
      BiFunction<Table, String, Formula> binder,
      Space space,
      Optional<Index> claims) {
    this.table = table;
    this.space = space;
    this.claims = claims;
    this.definition = definition;
    this.shape = definition.shape();
    this.isPlain = shape.texts().isEmpty();
    this.columns =
        shape.keys().stream()
            .map(key -> key.column() == 0 ? -1 : table.position(key.column()))
            .toList();
    this.inputs = table.positions(definition.columns());
    List<Integer> stored = table.codec().keyColumns();
    // Besides the stored key itself, an index counts as that key if its columns are those of the
    // stored key without the first one, the home. For example, UNIQUE (id) in a table that is
    // stored by (home, id). Readers then find rows by the stored key, and the claims keep the
    // values unique over all homes. An index with expressions, a predicate or a deferrable check
    // keeps its own entries.
    this.isKey =
        definition.isKey()
            || (claims.isPresent()
                && isPlain
                && !isDeferrable()
                && columns.equals(stored.subList(1, stored.size())));
    // Only an index with INCLUDE stores exact values in its entries. Claims never do.
    this.covered =
        (shape.included().isEmpty() || space == Space.CLAIMS)
            ? List.of()
            : Stream.concat(shape.plainKeys().stream(), shape.included().stream())
                .map(table::position)
                .toList();
    this.formulas =
        Suppliers.memoize(() -> Maps.toMap(shape.texts(), text -> binder.apply(table, text)));
    this.keys =
        Suppliers.memoize(() -> IntStream.range(0, columns.size()).mapToObj(this::key).toList());
    List<String> fields =
        columns.stream().map(at -> at < 0 ? "" : table.columns().get(at).field()).toList();
    this.entries =
        entries
            .filter(any -> !isKey)
            .map(spec ->
                new EntryCodec(
                    spec,
                    table.border(),
                    space,
                    isInverted() ? List.of("") : fields,
                    isInverted() ? () -> TOKEN : keys,
                    isUnique(),
                    shape.areNullsEqual(),
                    hasLeadingNulls()));
  }

  /**
   * Describes one key as it is stored. The stored key and the first format ignore {@code DESC} and
   * the order of nulls. The stored key and the classes for patterns sort text bytewise, if its
   * collation is deterministic.
   */
  private KeyPart key(int key) {
    int at = columns.get(key);
    int order = (!isKey && definition.storedShape().isPresent()) ? definition.orders().get(key) : 0;
    Type type = at < 0 ? expression(key).type() : table.columns().get(at).type();
    boolean isBytewise =
        (isKey || OperatorClasses.isForPatterns(shape.keys().get(key).operatorClass()))
            && type.rules().isDeterministic();
    return new KeyPart(
        at,
        isBytewise
            ? type.withoutCollation()
            : type.sortedBy(table.object().definition().defaultCollation()),
        (order & Part.Indexed.DESCENDING) != 0,
        (order & Part.Indexed.NULLS_FIRST) != 0);
  }

  public Table table() {
    return table;
  }

  public Part.Indexed definition() {
    return definition;
  }

  public IndexShape shape() {
    return shape;
  }

  public List<KeyPart> keys() {
    return keys.get();
  }

  /** For each key, its position in {@link Table#columns}; -1 for an expression. */
  public List<Integer> columns() {
    return columns;
  }

  /** The positions of all columns on which an entry depends, besides the row's key. */
  public List<Integer> inputs() {
    return inputs;
  }

  /** Only for a key that is no column. */
  public Formula expression(int key) {
    return formula(shape.keys().get(key).expression().orElseThrow());
  }

  public Optional<Formula> predicate() {
    return shape.predicate().map(this::formula);
  }

  /** Binds one of the {@link IndexShape#texts}. */
  public Formula formula(String text) {
    return Objects.requireNonNull(formulas.get().get(text));
  }

  /**
   * The keys as {@code CREATE INDEX} spells them, without classes and orders. A column or a
   * function call stands bare, also with a {@code COLLATE}, whose text has enclosing parentheses
   * unless it is pretty. Any other expression gets parentheses.
   */
  public List<String> keyTexts(boolean isPretty) {
    List<String> texts = new ArrayList<>();
    for (int at : columns) {
      String text =
          at < 0
              ? expression(texts.size()).text(isPretty)
              : Names.quote(table.columns().get(at).name());
      if (at < 0
          && Parser.expression(text) instanceof Expr.Collate collate
          && (collate.operand() instanceof Expr.Name || collate.operand() instanceof Expr.Call)) {
        texts.add(isPretty ? text : text.substring(1, text.length() - 1));
        continue;
      }
      texts.add(
          (at >= 0 || Parser.expression(text) instanceof Expr.Call) ? text : "(" + text + ")");
    }
    return texts;
  }

  /** Whether it has neither an expression nor a predicate. */
  public boolean isPlain() {
    return isPlain;
  }

  /** Whether a row has one entry for each of its tokens, as in PostgreSQL's GIN. */
  public boolean isInverted() {
    return shape.method().isInverted();
  }

  public boolean isPartial() {
    return shape.predicate().isPresent();
  }

  /** False for the first format, in which a row has no entry if its first key is null. */
  public boolean hasLeadingNulls() {
    return isKey() || definition.storedShape().isPresent();
  }

  /**
   * Whether each row has an entry: the index has no predicate, and either it stores rows whose
   * first key is null, or that column can't be null.
   */
  public boolean hasAllRows() {
    return !isPartial() && (hasLeadingNulls() || table.columns().get(columns.get(0)).isNotNull());
  }

  public Kind kind() {
    return definition.kind();
  }

  public boolean isUnique() {
    return kind() != Kind.PLAIN;
  }

  /** Whether it is a primary key or a unique constraint. */
  public boolean isStandardKey() {
    return isConstraint() && kind() != Kind.EXCLUSION;
  }

  public boolean isConstraint() {
    return kind().isConstraint();
  }

  /**
   * Whether a transaction may have duplicates until the deferred check; see {@link
   * EntryCodec#provisional}.
   */
  public boolean isDeferrable() {
    return definition.deferral().isDeferrable();
  }

  /** Whether this is the stored key of the table. */
  public boolean isKey() {
    return isKey;
  }

  /** The second entries that keep its values unique over all homes of a {@link Locality}. */
  public Optional<Index> claims() {
    return claims;
  }

  public boolean isClaims() {
    return space == Space.CLAIMS;
  }

  /** This index, and then its claims. */
  public List<Index> withClaims() {
    return claims.isPresent() ? List.of(this, claims.get()) : List.of(this);
  }

  /** Whether lookups may use the index. */
  public boolean isValid() {
    return definition.isValid() && !isLost();
  }

  /** Whether its hidden table is gone, as after the restore of only the indexed table. */
  public boolean isLost() {
    return !isKey() && !isPerCopy() && entries.isEmpty();
  }

  /** Whether each replica derives the entries from its own rows, as in multi-master tables. */
  public boolean isPerCopy() {
    return !isKey() && spec().isMultiMaster();
  }

  /** Whether it has a hidden table, which writers maintain. */
  public boolean hasEntries() {
    return entries.isPresent();
  }

  /** The hidden table. Only for an index that {@link #hasEntries}. */
  public EntryCodec entries() {
    return entries.orElseThrow();
  }

  /** The entries of a row in the hidden table. */
  public Stream<StoreTransaction.Row> allEntries(@Nullable Object[] row, Runnable checkCancelled) {
    return isInverted()
        ? IndexTokens.of(this, row, checkCancelled).stream().map(token -> entryOfToken(token, row))
        : entry(row, checkCancelled).stream();
  }

  public StoreTransaction.Row entryOfToken(Bytes token, @Nullable Object[] row) {
    return entryOfValues(List.of(token), row).orElseThrow();
  }

  /** The entry of a row; empty if it needs none. Not for an inverted index. */
  public Optional<StoreTransaction.Row> entry(@Nullable Object[] row) {
    return entry(row, () -> {});
  }

  /**
   * Like {@code entry(Object[])}, but it can be cancelled, because the expressions may take any
   * time for a new row.
   */
  public Optional<StoreTransaction.Row> entry(@Nullable Object[] written, Runnable checkCancelled) {
    @Nullable Object[] row = table.codec().asStored(written, inputs);
    if (!accepts(row, checkCancelled)) {
      return Optional.empty();
    }
    return entryOfValues(values(row, checkCancelled), row);
  }

  private Optional<StoreTransaction.Row> entryOfValues(
      List<? extends @Nullable Object> values, @Nullable Object[] row) {
    Optional<StoreTransaction.Row> entry =
        entries().entry(values, RowCodec.keyOf(row), RowCodec.values(row, covered));
    if (space == Space.PLAIN) {
      return entry;
    }
    String home = isClaims() ? table.arbiter(values.get(0)) : HomeKeys.homeOf(row);
    return entry.map(
        own -> new StoreTransaction.Row(HomeKeys.under(home, own.key()), own.document()));
  }

  /** Whether a row satisfies the predicate, if there is one. */
  public boolean accepts(@Nullable Object[] row, Runnable checkCancelled) {
    return !isPartial()
        || Boolean.TRUE.equals(predicate().orElseThrow().valueOf(row, checkCancelled));
  }

  /** The values of the keys, for a row that the index {@link #accepts}. */
  public List<@Nullable Object> values(@Nullable Object[] row, Runnable checkCancelled) {
    List<@Nullable Object> values = new ArrayList<>(columns.size());
    for (int at : columns) {
      values.add(at < 0 ? expression(values.size()).valueOf(row, checkCancelled) : row[at]);
    }
    return values;
  }

  /**
   * Whether {@link #coveredRow} has the values at these positions of a row. An entry has a value in
   * one of these ways: it is among the {@code covered} columns; it is a key of the index that can
   * be decoded exactly; it is the row's stored key, whose position follows the last column; or it
   * is a column of that stored key.
   */
  public boolean covers(Collection<Integer> positions) {
    return hasEntries()
        && !isInverted()
        && positions.stream()
            .allMatch(at ->
                covered.contains(at)
                    || (columns.contains(at) && entries().hasValue(columns.indexOf(at)))
                    || at == table.columns().size()
                    || table.codec().keyColumns().contains(at));
  }

  /** The row of an entry, with nulls in the columns that the index does not cover. */
  public @Nullable Object[] coveredRow(StoreTransaction.Row entry) {
    @Nullable Object[] row = table.codec().decodeKey(EntryCodec.rowOf(entry));
    @Nullable Object[] values = entries().valuesOf(entry.key());
    for (int i = 0; i < values.length; i++) {
      if (values[i] != null && columns.get(i) >= 0) {
        row[columns.get(i)] = values[i];
      }
    }
    for (int i = 0; i < covered.size(); i++) {
      int at = covered.get(i);
      row[at] =
          StoredValues.decode(table.columns().get(at).type(), EntryCodec.coveredBy(entry).get(i));
    }
    return row;
  }

  /**
   * The number of leading columns whose values a lookup needs; with fewer it reads everything. It
   * is 0 if a range of the first column is cheap.
   *
   * <p>A hidden table needs the columns of its home rule. The stored key needs its partition key.
   * With a locality, that key begins with the home, which is not among the index's columns, and so
   * does not count.
   */
  public int prefixMin() {
    return isPerCopy()
        ? 0
        : entries
            .map(EntryCodec::prefixMin)
            .orElse(table.spec().partitionKeyColumns() - (space == Space.PLAIN ? 0 : 1));
  }

  @Override
  public int oid() {
    return table.oid(definition);
  }

  @Override
  public String schema() {
    return table.schema();
  }

  @Override
  public String name() {
    return definition.name();
  }

  @Override
  public TableSpec spec() {
    return table.spec();
  }

  @Override
  public Optional<String> comment() {
    return table.comment(definition);
  }

  public Hints hints() {
    return Hints.of(table.object().definition(), -definition.number());
  }
}
