package dev.isochrone.zone.transaction.coordinator;

import static dev.isochrone.model.request.TransactionLimits.ROWS_PER_STATEMENT_MAX;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.routing.TableLookup;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.write.WriteCommandBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The translation between a transaction's statements and the store: it turns table names, keys and
 * documents into stored keys and records, and back. It also checks that this node may use the table
 * and see its rows. Where the transaction has written a row, reads return that write instead of the
 * stored version. Not thread-safe.
 *
 * <p>An instance serves one <b>view</b> of the transaction: the stored rows at one snapshot ({@code
 * reads}), overlaid by the transaction's own writes up to a mark. The writes are numbered, so a
 * view with an earlier mark does not see what the transaction has written since.
 *
 * @param sealer encrypts and decrypts the documents of subjects
 * @param caller the region that fills empty region columns
 * @param mark reads see only the transaction's writes with lower numbers
 */
record Statements(
    Gateway gateway,
    RowSealer sealer,
    Region caller,
    Calls calls,
    Reads reads,
    WriteBuffer writes,
    long mark) {
  Statements with(Reads other) {
    return new Statements(gateway, sealer, caller, calls, other, writes, mark);
  }

  Statements asOf(WriteMark other) {
    return new Statements(gateway, sealer, caller, calls, reads, writes, other.number());
  }

  /** The transaction's write that hides a stored row. */
  @Nullable BufferedWrite findOwn(StoredKey key) {
    return writes.find(key, mark);
  }

  /** Finds a table by name, and refuses it unless transactions of this node may use it. */
  TableSpec table(TableName name) throws RefusedException {
    return table(gateway.directory(), name);
  }

  private TableSpec table(Directory directory, TableName name) throws RefusedException {
    return usable(
        directory,
        TableLookup.findAny(directory, gateway.localRegion(), name, Optional.empty()).orThrow());
  }

  /** The present state of a table that the caller has found earlier, with the same checks. */
  TableSpec current(TableSpec known) throws RefusedException {
    Directory directory = gateway.directory();
    Checks.require(TableLookup.checkNotRemoved(directory, gateway.localRegion()));
    Optional<TableSpec> live =
        directory.table(known.id()).filter(table -> table.dropped().isEmpty());
    return usable(directory, live.orElseThrow(Refusals.TABLE_GONE::asException));
  }

  /**
   * Refuses a table that this transaction can't use. It also lets the next read move the snapshot
   * up to the table's last load, so that the read finds the loaded rows.
   */
  private TableSpec usable(Directory directory, TableSpec table) throws RefusedException {
    TableName name = table.name();
    if (table.isHidden()) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED, "the hidden table of a load takes only plain writes")
          .asException();
    } else if (!table.attributes().isTransactional()) {
      String why =
          table.placement().locality().isHomed()
              ? "; allow them with 'isochrone table alter " + name + " --transactional'"
              : ", because every region writes its rows; use a table with homes";
      throw Refusal.of(RefusalCode.NOT_SUPPORTED, "transactions can't use " + name + why)
          .asException();
    }
    // With residency by home, the allowed regions depend on each row's home, so `place` and the
    // scans check them later.
    if (!table.placement().isResidentByHome()) { // Otherwise only a key says where to go.
      requireResident(table, directory.servingRegion(table, gateway.localRegion()));
    }

    reads.notBefore(table.load().loadedAt());
    return table;
  }

  /**
   * Finds the table of a row, fills an empty region column of its key, and <b>places</b> it:
   * computes its home, slot and stored key.
   */
  PlacedKey place(Transaction.RowName name) throws RefusedException {
    Directory directory = gateway.directory();
    TableSpec table = table(directory, name.table());
    Key given = name.key().in(table).orThrow();
    Key key = Placement.fillRegion(table, given, caller).orElse(given);
    Chunks.requireRow(table, key);
    RowPlace place = Placement.place(directory, table, key).orThrow();
    requireResident(table, place.home().region());
    return new PlacedKey(directory, table, key, place);
  }

  /**
   * Makes the checks of {@link #place} for keys that the caller has placed. Consecutive keys of the
   * same table and home share one check.
   */
  void admit(List<PlacedKey> keys) throws RefusedException {
    Routes routes = calls.routes();
    LocatedRow checked = null;
    for (PlacedKey key : keys) {
      LocatedRow row = routes.locate(key); // Its home may have moved during a wait for locks.
      if (checked == null
          || checked.table().id() != row.table().id()
          || !checked.home().equals(row.home())) {
        requireResident(current(row.table()), row.home().region());
        checked = row;
      }
    }
  }

  /**
   * Refuses if the rows of this home must not pass through this region. The refusal names a node of
   * the home, to which the caller should turn.
   */
  private void requireResident(TableSpec table, Region home) throws RefusedException {
    Optional<Refusal> outside =
        RowRouter.checkResidency(
            gateway.directory(), table, Optional.of(home), gateway.localRegion());
    if (outside.isPresent()) {
      Endpoint node = calls.routes().region(home).nodes().values().iterator().next().client();
      throw Refusal.notHome(home, 0, outside.get().message(), node).asException();
    }
  }

  /**
   * Finds the table of a scan by gRPC. With residency by home, each row stays in the domain of its
   * home, and a transaction sees only one domain. So this refuses a range that may span several
   * domains, because the caller would mistake the rows of one domain for all rows. That is a range
   * without a prefix, or one that covers several partition keys whose homes are in different
   * domains.
   */
  TableSpec scannedWhole(TableName name, ScanRange range) throws RefusedException {
    TableSpec table = table(name);
    if (table.placement().isResidentByHome()
        && (range.prefix().isEmpty() || spansDomains(table, range))) {
      throw Refusal.of(
              RefusalCode.NOT_RESIDENT,
              "a transaction runs in one domain of "
                  + table.label()
                  + ", so a scan must name the home of its rows")
          .asException();
    }
    return table;
  }

  private boolean spansDomains(TableSpec table, ScanRange range) throws RefusedException {
    Directory directory = gateway.directory();
    return RangePlacement.place(directory, table, range).orThrow().partitionKey().isEmpty()
        && ScannedHomes.ofRange(directory, table, range).orThrow().stream()
                .map(home -> directory.domain(table, home))
                .distinct()
                .count()
            > 1;
  }

  void requireResident(TableSpec table, List<RegionEntry> homes) throws RefusedException {
    for (RegionEntry home : homes) {
      requireResident(table, home.region());
    }
  }

  WriteBuffer.Write write(PlacedKey key, Optional<Document> document) throws RefusedException {
    TableSpec table = key.table();
    writes.schemas().add(table);
    return new WriteBuffer.Write(
        key.stored(),
        new BufferedWrite.Target(
            key.place().home(),
            new RowVersion.WrittenBy(table.versions().schema(), table.versions().policy())),
        document.isEmpty()
            ? Optional.empty()
            : Optional.of(
                WriteCommandBuilder.payload(table, key.stored(), document.get(), sealer)
                    .orThrow()));
  }

  /** The rows of a get, in the order of its keys. */
  Step<List<Transaction.Row>> rows(List<PlacedKey> keys, Map<StoredKey, StoredRow> found) {
    Step.Start<List<Transaction.Row>> decode = () -> Step.done(decode(keys, found));
    // The transaction's own writes may have spilled to disk, so reading them may need another
    // thread.
    return keys.stream().anyMatch(key -> writes.contains(key.stored()))
        ? writes.payloads().reading(decode)
        : Step.run(decode);
  }

  private List<Transaction.Row> decode(List<PlacedKey> keys, Map<StoredKey, StoredRow> found)
      throws RefusedException {
    List<Transaction.Row> rows = new ArrayList<>(keys.size());
    long bytes = 0;
    for (PlacedKey key : keys) {
      if (bytes > TransactionLimits.ANSWER_BYTES_MAX) {
        throw Refusals.TOO_MUCH.asException();
      }
      bytes += sizeOf(key.stored(), found);
      rows.add(row(key.stored(), key.key(), found));
    }
    return rows;
  }

  /**
   * Before the first read, raises the snapshot above the writes of all partitions that scans of
   * these ranges will read. It has nothing to do with the prepare of a commit.
   */
  Step<HlcTimestamp> prepare(Map<TableSpec, List<ScanRange>> ranges, TimeLimit deadline)
      throws RefusedException {
    Set<OriginPartition> partitions = new TreeSet<>();
    for (Map.Entry<TableSpec, List<ScanRange>> each : ranges.entrySet()) {
      TableSpec table = current(each.getKey());
      for (ScanRange range : each.getValue()) {
        partitions.addAll(
            ScanCursor.of(calls.routes(), table, range, Bytes.EMPTY, gateway.localRegion())
                .allPartitions());
      }
    }
    return reads.prepare(partitions, deadline);
  }

  /** Reads a page of a scan, from one partition. It can be empty although others follow. */
  Step<Transaction.Page> scan(
      TableSpec table, ScanRange range, Bytes resume, int rowsWanted, TimeLimit deadline)
      throws RefusedException {
    int rowsMax =
        rowsWanted < 1 ? ROWS_PER_STATEMENT_MAX : Math.min(rowsWanted, ROWS_PER_STATEMENT_MAX);
    ScanCursor cursor = ScanCursor.of(calls.routes(), table, range, resume, gateway.localRegion());
    requireResident(table, cursor.homes());
    if (cursor.range().keys().isEmpty()) {
      return Step.done(new Transaction.Page(List.of(), cursor.afterSegment()));
    }
    // A partition stores its rows by slot. So the bounds of a range that spans partition keys can't
    // narrow its read, and `page` applies them afterwards. A small page might then have no matching
    // row, and the scan would take many calls.
    boolean isFiltered = cursor.location().partitionKey().isEmpty() && !range.equals(ScanRange.ALL);
    int readMax = isFiltered ? ROWS_PER_STATEMENT_MAX : rowsMax;
    // The survey asks the scan's partitions for a time that covers their acknowledged writes.
    return reads
        .survey(cursor.allPartitions(), deadline)
        .then(at ->
            reads.scan(cursor.partition(), cursor.slot(), cursor.range(), readMax, at, deadline))
        .then(
            scanned -> writes.payloads().reading(() -> Step.done(page(cursor, scanned, rowsMax))));
  }

  /**
   * Merges the stored rows of a page with the transaction's own writes in the same range and home,
   * drops deleted rows, and ends the page at its limits.
   *
   * <p>The partition has read the keys in {@code scanned.covered()}. {@code cutAfter} is the last
   * of these keys if its answer had no room for all. The next page begins after the last visited
   * row if a limit ends this page early, else after {@code cutAfter}, and else in the scan's next
   * segment, which is the next partition or home.
   */
  Transaction.Page page(ScanCursor cursor, Reads.Scanned scanned, int rowsMax)
      throws RefusedException {
    Map<StoredKey, StoredRow> found = Maps.newLinkedHashMapWithExpectedSize(scanned.rows().size());
    scanned.rows().forEach(row -> found.put(row.key(), row.row()));
    List<StoredKey> keys = new ArrayList<>(found.keySet());
    Optional<StoredKey> cutAfter = scanned.cutAfter();
    int ownCount = 0;
    for (StoredKey own : writes.within(scanned.covered())) {
      if (!found.containsKey(own)
          && calls.routes().locate(own).home().region().equals(cursor.home().region())) {
        keys.add(own);
      }
      // A page visits only a limited number of the transaction's own writes, and ends at the last
      // one that it has visited. The stored rows after that key are left to the next page.
      if (++ownCount > ROWS_PER_STATEMENT_MAX) { // Or each page would pass them all.
        keys.removeIf(key -> key.compareTo(own) > 0);
        cutAfter = Optional.of(own);
        break;
      }
    }
    keys.removeIf(key -> !cursor.location().contains(key));
    Collections.sort(keys); // Mostly they are in order.

    List<Transaction.Row> rows = new ArrayList<>();
    long bytes = 0;
    for (StoredKey key : keys) {
      Optional.of(row(key, Routes.keyOf(key), found))
          .filter(row -> row.document().isPresent())
          .ifPresent(rows::add);
      bytes += sizeOf(key, found);
      if ((rows.size() == rowsMax || bytes > TransactionLimits.ANSWER_BYTES_MAX)
          && !key.equals(keys.get(keys.size() - 1))) {
        return new Transaction.Page(rows, cursor.afterRow(key));
      }
    }
    return new Transaction.Page(
        rows, cutAfter.map(cursor::afterRow).orElseGet(cursor::afterSegment));
  }

  Transaction.Row row(StoredKey key, Key decoded, Map<StoredKey, StoredRow> found)
      throws RefusedException {
    BufferedWrite own = findOwn(key);
    StoredRow stored = own == null ? found.get(key) : null;
    try {
      Optional<Document> document = Optional.empty();
      if (own != null && !own.isDeletion()) {
        document = sealer.document(key, writes.payloads().read(own).orElseThrow());
      } else if (stored != null) {
        document = sealer.document(key, RecordCodec.decode(key, stored.record()));
      }
      return new Transaction.Row(
          decoded,
          document,
          Optional.ofNullable(stored).map(StoredRow::version),
          stored != null && RecordCodec.isErasure(stored.record()));
    } catch (FormatException e) {
      throw Scan.corrupt().asException();
    }
  }

  long sizeOf(StoredKey key, Map<StoredKey, StoredRow> found) {
    BufferedWrite own = findOwn(key);
    StoredRow stored = found.get(key);
    return own != null
        ? own.bytes()
        : key.bytes().length() + (stored == null ? 0 : stored.record().length());
  }
}
