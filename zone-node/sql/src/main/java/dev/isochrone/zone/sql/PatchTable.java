package dev.isochrone.zone.sql;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A patch: the hidden table with the changes that a staged commit makes to another table, its
 * target. The rows of the hidden table have one of four forms. The last three have a single field,
 * whose name no column can have.
 *
 * <pre>
 *   a put        is stored as it is
 *   a deletion   has null in that field
 *   a pack       has several writes of one home in that field, each as "bytes tuple, bytes
 *                document". Its key is that of the first write
 *   a lock       has true in that field, and changes nothing: see {@code StoredLocks}
 * </pre>
 */
record PatchTable(TableSpec hidden, TableSpec target) {
  private static final String FIELD = "\0";
  private static final Bytes DELETION = documentOf(Value.Null.NULL);
  private static final Bytes LOCK = documentOf(new Value.Bool(true));
  private static final int PACK_BYTES = 16 << 10;

  /**
   * The patch of a table; empty unless a patch is being applied to it. That is the time from the
   * decision of the staged commit until its publication, during which {@code patchedSince} is
   * present. {@code load().open()} is the table's part in that commit, and names the hidden table.
   */
  static Optional<PatchTable> of(TableSpec target, Directory directory) {
    return target
        .load()
        .open()
        .filter(any -> target.patchedSince().isPresent())
        .flatMap(open -> directory.table(open.hiddenId()))
        .map(hidden -> new PatchTable(hidden, target));
  }

  /**
   * Turns writes into rows of the hidden table. It keeps all of them in memory. Small writes of one
   * home are gathered into packs, so that the hidden table has fewer rows.
   *
   * @param homeOf the home by which a write is packed; empty for a write that needs a row of its
   *     own
   */
  static Iterator<EncodedWrite> encode(
      Iterator<EncodedWrite> writes, Function<EncodedWrite, Optional<Home>> homeOf) {
    List<EncodedWrite> rows = new ArrayList<>();
    ListMultimap<Home, EncodedWrite> byHome = ArrayListMultimap.create();
    while (writes.hasNext()) {
      EncodedWrite write = writes.next();
      Optional<Home> home = write.bytes() < PACK_BYTES ? homeOf.apply(write) : Optional.empty();
      if (home.isPresent()) {
        byHome.put(home.get(), write);
      } else {
        rows.add(write.isPut() ? write : new EncodedWrite(write.tuple(), DELETION));
      }
    }
    for (Collection<EncodedWrite> ofHome : byHome.asMap().values()) {
      for (Iterator<EncodedWrite> rest = ofHome.iterator(); rest.hasNext(); ) {
        rows.add(nextPack(rest));
      }
    }
    return rows.iterator();
  }

  static EncodedWrite lockAt(Key key) {
    return new EncodedWrite(KeyTuple.encode(key), LOCK);
  }

  private static EncodedWrite nextPack(Iterator<EncodedWrite> writes) {
    EncodedWrite first = writes.next();
    ByteWriter out = new ByteWriter().bytes(first.tuple()).bytes(first.document());
    while (writes.hasNext() && out.size() < PACK_BYTES) {
      EncodedWrite write = writes.next();
      out.bytes(write.tuple()).bytes(write.document());
    }
    return new EncodedWrite(first.tuple(), documentOf(new Value.Binary(out.toBytes())));
  }

  private static Bytes documentOf(Value value) {
    return EncodedWrite.of(Write.put(new Row(Key.of(0), Document.of(Map.of(FIELD, value)))))
        .document();
  }

  /** Reads the writes back from the leaders. */
  Iterator<EncodedWrite> read(StoreContext context, Waiter waiter) {
    return Iterators.concat(
        Iterators.transform(context.scanClosed(hidden, waiter), row -> decode(row).iterator()));
  }

  /**
   * The writes that a row of the hidden table stands for: none for a lock, one for a put or a
   * deletion, and several for a pack.
   */
  static List<EncodedWrite> decode(Row row) {
    Value marked = row.document().fields().get(FIELD);
    if (marked instanceof Value.Bool) {
      return List.of();
    }
    if (!(marked instanceof Value.Binary pack)) {
      return List.of(EncodedWrite.of(marked == null ? Write.put(row) : Write.delete(row.key())));
    }
    List<EncodedWrite> writes = new ArrayList<>();
    try {
      for (ByteReader in = new ByteReader(pack.value()); in.remaining() > 0; ) {
        writes.add(new EncodedWrite(in.bytes(), in.bytes()));
      }
    } catch (FormatException e) {
      throw SqlState.DATA_CORRUPTED.error("a patch is damaged; run 'isochrone verify'");
    }
    return writes;
  }
}
