package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One region's copy of the tables of {@link IndexWorkload}, and of the hidden tables of their
 * indexes. It is read as stored, without the SQL engine, which skips entries without rows.
 *
 * <p>Each owner has a {@code name} with a unique index. Each item has a serial in {@code number},
 * and an indexed foreign key to its owner. The rows of the two indexes are {@code ownerEntries} and
 * {@code itemEntries}.
 */
record IndexedCopy(
    Region region,
    List<ScannedRow> owners,
    List<ScannedRow> ownerEntries,
    List<ScannedRow> items,
    List<ScannedRow> itemEntries) {

  /** What an entry says: this row has this value. */
  private record Entry(Bytes value, Bytes row) {}

  static IndexedCopy read(WorkloadContext context, Region region) throws RefusedException {
    return new IndexedCopy(
        region,
        scan(context, region, "owners"),
        scan(context, region, "sql_index_owners"),
        scan(context, region, "items"),
        scan(context, region, "sql_index_items"));
  }

  private static List<ScannedRow> scan(WorkloadContext context, Region region, String table)
      throws RefusedException {
    String name = new TableName(context.table().namespace(), table).toString();
    return new FinalState(context, region, context.client(region).table(name)).scan();
  }

  /** Returns the serial of each item, by its key. */
  Map<String, String> serials() {
    return items.stream()
        .collect(
            Collectors.toMap(
                item -> KeyText.format(item.key()),
                item -> Long.toString(fields(item).getLong("number"))));
  }

  Verdict checkIndexes() {
    Findings findings = new Findings();
    compare(owners, row -> fields(row).getString("name"), ownerEntries, findings);
    compare(items, row -> fields(row).getLong("owner"), itemEntries, findings);
    findings.setFigure("entries", ownerEntries.size() + itemEntries.size());
    return findings.verdict(items.size(), "items");
  }

  private void compare(
      List<ScannedRow> rows,
      Function<ScannedRow, Object> column,
      List<ScannedRow> entries,
      Findings findings) {
    Set<Entry> stored = new HashSet<>(entries.stream().map(IndexedCopy::parse).toList());
    for (ScannedRow row : rows) {
      if (!stored.remove(
          new Entry(KeyTuple.encode(Key.of(column.apply(row))), KeyTuple.encode(row.key())))) {
        findings.add(
            Violation.INDEX_DIFFERS,
            region.name(),
            KeyText.format(row.key()) + " has no entry for " + column.apply(row));
      }
    }
    for (Entry left : stored) {
      findings.add(
          Violation.INDEX_DIFFERS,
          region.name(),
          "the value " + left.value().toHex() + " is not in the row " + left.row().toHex());
    }
  }

  /**
   * Decodes an index entry. Its key has three parts: a bucket, a one-byte mark followed by the
   * value, and the row's key. An entry of a unique index has the row's key in a field instead.
   */
  private static Entry parse(ScannedRow entry) {
    Bytes marked = ((KeyPart.Binary) entry.key().parts().get(1)).value();
    return new Entry(
        marked.slice(1, marked.length()),
        fields(entry)
            .find("sql_unique_row", Value.Binary.class)
            .map(Value.Binary::value)
            .orElse(((KeyPart.Binary) entry.key().parts().get(2)).value()));
  }

  Verdict checkConstraints() {
    Findings findings = new Findings();
    Set<String> names = new HashSet<>();
    for (ScannedRow owner : owners) {
      String name = fields(owner).getString("name");
      if (!names.add(name)) {
        findings.add(Violation.ELEMENT_TWICE, region.name(), "two owners have the " + name);
      }
    }
    Set<Key> keys = owners.stream().map(ScannedRow::key).collect(Collectors.toSet());
    for (ScannedRow item : items) {
      Key owner = Key.of(fields(item).getString("owner_region"), fields(item).getLong("owner"));
      if (!keys.contains(owner)) {
        findings.add(
            Violation.ORPHAN,
            region.name(),
            KeyText.format(item.key()) + " belongs to the absent owner " + KeyText.format(owner));
      }
    }
    findings.setFigure("owners", owners.size());
    findings.setFigure("items", items.size());
    return findings.verdict(items.size(), "items");
  }

  private static Document fields(ScannedRow row) {
    return row.document().orElseThrow();
  }
}
