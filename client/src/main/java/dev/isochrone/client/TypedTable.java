package dev.isochrone.client;

import dev.isochrone.model.LastResult;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.JavaValues;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A {@link Table} whose rows are records or JSON objects. A row contains its key: the components
 * that are named like the table's key columns. The other components are the fields of its document,
 * with the types of {@link JavaValues}.
 *
 * <pre>{@code
 * record Line(String item, int count) {}
 * record Order(String region, long id, List<Line> lines) {}
 * TypedTable<Order> orders = client.table("orders", Order.class);
 * orders.put(new Order("eu-west", 17, List.of(new Line("tea", 2))));
 * Optional<Order> order = orders.get(Key.of("eu-west", 17));
 * }</pre>
 *
 * <p>Reads ignore fields that the record lacks. A row that does not fit causes a {@link
 * MappingException}. For versions, staleness, futures and long scans, use {@link #untyped} with
 * {@link #toWrite} and {@link #toRow}.
 *
 * <p>Thread-safe.
 *
 * @param <T> a record class, or {@code String} for JSON
 */
public final class TypedTable<T> {
  private final IsochroneClient client;
  private final Table table;
  private final TableSpec firstSpec;
  private final RowMapping<T> mapping;
  private final Function<TableSpec, ColumnView> views = new LastResult<>(ColumnView::of);

  private TypedTable(IsochroneClient client, Table table, TableSpec spec, RowMapping<T> mapping) {
    this.client = client;
    this.table = table;
    this.firstSpec = spec;
    this.mapping = mapping;
  }

  static <T extends Record> TypedTable<T> ofRecords(
      IsochroneClient client, Table table, Class<T> type) throws RefusedException {
    TableSpec known = client.findTable(table.name());
    // If the record has a component that is no column, the client's directory may be outdated.
    TableSpec spec =
        known.attributes().hasDefinition()
                && !RowMapping.Records.namesColumns(ColumnView.of(known), type)
            ? client.refreshDirectory().table(table.name()).orElse(known)
            : known;
    return new TypedTable<>(client, table, spec, RowMapping.Records.of(ColumnView.of(spec), type));
  }

  static TypedTable<String> ofJson(IsochroneClient client, Table table) throws RefusedException {
    return new TypedTable<>(client, table, client.findTable(table.name()), new RowMapping.Json());
  }

  /** Returns the same table with another write concern; see {@link Table#with}. */
  public TypedTable<T> with(WriteConcern writeConcern) {
    return new TypedTable<>(client, table.with(writeConcern), firstSpec, mapping);
  }

  /** Returns the same table with documents as rows, in the same session. */
  public Table untyped() {
    return table;
  }

  /** Replaces the whole row, also fields that the record lacks. */
  public WriteAnswer put(T row) throws RefusedException {
    return put(row, Condition.None.NONE);
  }

  /** Like {@link #put(Object)}, but only if the condition holds in the row's home region. */
  public WriteAnswer put(T row, Condition condition) throws RefusedException {
    return table.write(List.of(toWrite(row).onlyIf(condition)));
  }

  /** Writes rows with the same partition key, all or none; see {@link Table#writeAsync}. */
  public WriteAnswer putAll(List<T> rows) throws RefusedException {
    return table.write(rows.stream().map(this::toWrite).toList());
  }

  /**
   * Reads, changes and writes a row without losing a concurrent write; see {@link Table#update}.
   * Fields of the document that the record lacks are kept, but not those of nested records.
   *
   * @param change gets no row, one row or all siblings, and returns the new row with the same key.
   *     It may be called several times.
   */
  public WriteAnswer update(Key key, Function<List<T>, T> change) throws RefusedException {
    Key complete = complete(key);
    return table.rewrite(
        new KeyForm.Typed(complete),
        read -> {
          List<Document> documents = read.documents();
          Row changed = split(change.apply(toRows(complete, documents)));
          if (!complete(changed.key()).equals(complete)) {
            throw new MappingException("an update can't change the key; put the new row instead");
          }
          // A JSON object shows all fields, so it replaces the document. A record's fields are laid
          // over those that were read, of all siblings.
          return mapping.showsAllFields()
              ? changed.document()
              : documents.stream().reduce(Document.EMPTY, Document::with).with(changed.document());
        });
  }

  /** Deletes a row. Succeeds if the row does not exist. */
  public WriteAnswer delete(Key key) throws RefusedException {
    return table.delete(new KeyForm.Typed(key));
  }

  /**
   * Reads a row at the default consistency of {@link Table#get(KeyForm)}.
   *
   * @throws RefusedException {@code UNREAD} if the row has siblings, which {@link #update} merges
   */
  public Optional<T> get(Key key) throws RefusedException {
    return onlyRow(key, table.get(new KeyForm.Typed(key)).documents());
  }

  /** Like {@link #get(Key)}, at this level. */
  public Optional<T> get(Key key, ReadLevel level) throws RefusedException {
    return onlyRow(key, table.get(new KeyForm.Typed(key), level).documents());
  }

  /**
   * Reads all rows of a range into memory; see {@link Table#scan(ScanRange)}.
   *
   * @throws RefusedException {@code UNREAD} if a row has siblings, which {@link #update} merges
   */
  public List<T> list(ScanRange range) throws RefusedException {
    return list(range, ScanOptions.DEFAULT);
  }

  /** Like {@link #list(ScanRange)}, with a limit or another consistency. */
  public List<T> list(ScanRange range, ScanOptions options) throws RefusedException {
    return toRows(table.scan(range, options));
  }

  /** Reads a scan to its end, and closes it. */
  List<T> toRows(RowScan scan) throws RefusedException {
    List<T> rows = new ArrayList<>();
    try (scan) {
      for (Optional<ScannedRow> next = scan.next(); next.isPresent(); next = scan.next()) {
        onlyRow(next.get().key(), next.get().documents()).ifPresent(rows::add);
      }
    }
    return rows;
  }

  /** Converts a row to an unconditional put for {@link Table#write}. */
  public RowWrite toWrite(T row) {
    Row parts = split(row);
    return RowWrite.put(new KeyForm.Typed(parts.key()), parts.document());
  }

  /** Converts a document that was read under this key to a row. */
  public T toRow(Key key, Document document) {
    TableSpec spec = spec();
    if (key.parts().size() != spec.key().size()) {
      throw new MappingException(
          "the key of %s has %s columns, not %s"
              .formatted(spec.label(), spec.key().size(), key.parts().size()));
    }
    return mapping.toRow(views.apply(spec), complete(key), document);
  }

  /**
   * Converts the documents of a row. If a field is unknown, it fetches the directory first, because
   * the field may be a component's column under a new name. It does so only for a transactional
   * table with declared columns; in a table without them, any field may occur.
   */
  List<T> toRows(Key key, List<Document> documents) throws RefusedException {
    TableSpec spec = spec();
    if (!spec.columns().isEmpty()
        && spec.attributes().isTransactional()
        && !documents.stream()
            .flatMap(document -> document.fields().keySet().stream())
            .allMatch(views.apply(spec)::isKnown)) {
      var unused = client.refreshDirectory();
    }
    return documents.stream().map(document -> toRow(key, document)).toList();
  }

  private Optional<T> onlyRow(Key key, List<Document> documents) throws RefusedException {
    if (documents.size() > 1) {
      throw Refusal.of(RefusalCode.UNREAD, "the row has siblings; merge them with update")
          .asException();
    }
    return toRows(key, documents).stream().findFirst();
  }

  private record Row(Key key, Document document) {}

  /**
   * Divides a row into its key and its document. A component can name a key column by its present
   * name or, after a rename, by its stored name ({@code aliasOf}).
   */
  private Row split(T row) {
    ColumnView view = views.apply(spec());
    NavigableMap<String, Value> fields = new TreeMap<>(mapping.toFields(view, row).fields());
    List<KeyPart> key = new ArrayList<>();
    for (KeyColumn column : view.table().key()) {
      String name = view.aliasOf(column.name()).filter(fields::containsKey).orElse(column.name());
      try {
        key.add(KeyPart.of(fields.remove(name)));
      } catch (MappingException e) {
        throw e.in(column.name());
      }
    }
    return new Row(new Key(key), new Document(fields));
  }

  /** Fills in the client's region if the key leaves it empty. */
  private Key complete(Key key) {
    return Placement.fillRegion(spec(), key, client.region()).orElse(key);
  }

  /** The newest known definition, which may have more columns. Requests report a dropped table. */
  private TableSpec spec() {
    return client.directory().table(table.name()).orElse(firstSpec);
  }
}
