package dev.isochrone.sql.write;

import com.google.common.collect.Sets;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.PackedBytes;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.workspace.PrivateSchema;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parents of one foreign key that are known to exist, so that many children need no lookups. It has
 * as many as fit its memory, and the children of the others are looked up as usual. No parent may
 * be removed or moved while it is in use.
 */
public final class KnownParents implements AutoCloseable {
  /** A lookup costs as much as so many rows of a scan. */
  private static final int ROWS_PER_LOOKUP = 8;

  /** Fewer children are not worth a sample of the parents' table. */
  private static final int CHILDREN_MIN = 1_000;

  private static final int SAMPLE_ROWS = 200;

  private final Context context;
  private final Reference reference;
  private final ReferenceReader references;
  private final long childrenExpected;
  private final Memory.Account memory;

  /** For each known parent, its encoded values, and its home if the foreign key gives homes. */
  private final PackedBytes keys = new PackedBytes();

  /**
   * A hash table over {@code keys}, with linear probing. Each cell has a position in {@code keys}
   * plus one, or 0 if it is free. At least half of the cells are free.
   */
  private int[] positions = new int[16];

  /**
   * Whether {@code scanIfCheaper} may still scan: there are enough children, and it has not been
   * called yet.
   */
  private boolean mayScan;

  public KnownParents(Context context, Reference reference, long childrenExpected) {
    this.context = context;
    this.reference = reference;
    this.references = new ReferenceReader(reference);
    this.childrenExpected = childrenExpected;
    this.memory = context.memory().open(this);
    this.mayScan = childrenExpected >= CHILDREN_MIN;
  }

  /** For all rows of the children's table. */
  public static KnownParents ofAllChildren(Context context, Reference reference) {
    return new KnownParents(context, reference, rowsOf(context, reference.child()));
  }

  /** Estimates the stored rows. It decodes none, because DDL may have changed their layout. */
  public static long rowsOf(Context context, Table table) {
    PrivateSchema definitions = context.workspace().definitions();
    return definitions.isNew(table.spec()) || Temporary.has(table.spec())
        ? 0
        : context
            .store()
            .sample(definitions.stored(table.spec()), SAMPLE_ROWS)
            .map(first -> (long) (first.rows().size() / first.share()))
            .orElse(0L);
  }

  /**
   * Reads all parents if that is cheaper than lookups; only the first call does. A scan locks no
   * rows, so the table must be closed, or the reader must keep its snapshot.
   */
  public void scanIfCheaper(TableReader reader, Guard guard) {
    Table parent = reference.parent();
    if (mayScan
        && context.store().canRead(parent.spec())
        && rowsOf(context, parent) <= ROWS_PER_LOOKUP * childrenExpected) {
      List<Integer> columns = reference.parentColumns();
      var rows = reader.scanToEnd(parent, parent.codec().decoderOf(columns), guard);
      while (rows.hasNext() && !memory.isFull()) {
        add(rows.next(), columns);
      }
    }
    mayScan = false;
  }

  /**
   * Returns the children that have no parent in any home, like {@link ReferenceReader#orphans}. It
   * looks up only the parents that it does not know yet, and remembers those that it finds.
   *
   * @param listener is told of each <b>stray</b>, a child whose parent is in another home
   */
  public List<@Nullable Object[]> orphans(
      List<@Nullable Object[]> children,
      TableReader reader,
      Guard guard,
      ReferenceReader.StrayListener listener) {
    List<Integer> columns = reference.childColumns();
    List<@Nullable Object[]> unknown =
        children.stream()
            .filter(child -> !has(keyOf(references.unpadded(child), columns)))
            .toList();
    if (unknown.isEmpty()) {
      return unknown;
    }
    // The children that prove nothing about a parent in their own home: strays and orphans.
    Set<@Nullable Object[]> missed = Sets.newIdentityHashSet();
    var orphans =
        references.orphans(
            unknown,
            reader,
            guard,
            (child, parent) -> {
              missed.add(child);
              listener.onStray(child, parent);
            });
    missed.addAll(orphans);
    unknown.stream()
        .filter(child -> !missed.contains(child))
        .forEach(child -> add(references.unpadded(child), columns));
    return orphans;
  }

  /** The home of a child's parent, if that is known. */
  Optional<String> findHome(@Nullable Object[] child) {
    return reference.parent().homes().stream()
        .filter(home -> reference.givesHome() && has(keyOf(child, reference.childColumns(), home)))
        .findFirst();
  }

  private Bytes keyOf(@Nullable Object[] row, List<Integer> columns) {
    return keyOf(row, columns, reference.givesHome() ? HomeKeys.homeOf(row) : null);
  }

  /**
   * Encodes the values of a row's columns, and a home. Equal bytes mean equal values. Equal values
   * can have other bytes, such as 1.0 and 1.00, but that only costs a lookup.
   */
  private static Bytes keyOf(@Nullable Object[] row, List<Integer> columns, @Nullable String home) {
    ByteWriter out = new ByteWriter();
    columns.forEach(at -> ValueCodec.write(out, row[at]));
    ValueCodec.write(out, home);
    return out.toBytes();
  }

  private boolean has(Bytes key) {
    return positions[placeOf(key)] != 0;
  }

  /**
   * Remembers a parent's values, unless the memory is full. Values with a null are left out: a
   * child with a null needs no parent, or must fail in its lookup.
   */
  private void add(@Nullable Object[] row, List<Integer> columns) {
    Bytes key = keyOf(row, columns);
    if (memory.isFull() || has(key) || columns.stream().anyMatch(at -> row[at] == null)) {
      return;
    }
    keys.add(key);
    positions[placeOf(key)] = keys.size();
    memory.add(key.length() + PackedBytes.OVERHEAD_BYTES + 4 * Integer.BYTES);
    if (2 * keys.size() > positions.length) {
      positions = new int[2 * positions.length];
      for (int i = 0; i < keys.size(); i++) {
        positions[placeOf(keys.get(i))] = i + 1;
      }
    }
  }

  /** The cell of {@code positions} that has a key, or the free cell where it belongs. */
  private int placeOf(Bytes key) {
    int place = (int) Murmur3.of(key).low() & (positions.length - 1);
    while (positions[place] != 0 && !keys.get(positions[place] - 1).equals(key)) {
      place = (place + 1) & (positions.length - 1);
    }
    return place;
  }

  @Override
  public void close() {
    memory.clear();
  }
}
