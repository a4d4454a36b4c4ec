package dev.isochrone.placement;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * Determines where a row is stored, from a directory, a table and a key. All methods are pure
 * functions, so clients and servers get the same result or the same refusal.
 */
public final class Placement {
  private Placement() {}

  /**
   * Determines the home, slot and stored key of a row. Refuses with {@code INVALID_KEY}, {@code
   * TOO_LARGE}, {@code NO_HOME} or {@code NOT_SUPPORTED}.
   *
   * @param table a table of this directory
   * @param writeRegion the region that accepts the writes of multi-master rows, which have no home:
   *     {@link Directory#servingRegion}
   */
  public static Outcome<RowPlace> place(
      Directory directory, TableSpec table, Key key, Region writeRegion) {
    return place(directory, table, key, Optional.of(writeRegion));
  }

  /**
   * Determines the home, slot and stored key of a row that has a home region. Refuses rows of
   * multi-master tables with {@code NO_SINGLE_HOME}.
   */
  public static Outcome<RowPlace> place(Directory directory, TableSpec table, Key key) {
    return place(directory, table, key, Optional.empty());
  }

  private static Outcome<RowPlace> place(
      Directory directory, TableSpec table, Key key, Optional<Region> writeRegion) {
    Optional<Refusal> refusal = checkSupported(table).or(() -> checkKey(table, key));
    if (refusal.isPresent()) {
      return Outcome.refused(refusal.get());
    }
    // The key may also name a chunk, which is a piece of a large value. A chunk's key continues its
    // row's key, so it gets the row's slot and home.
    Bytes tuple = Chunks.tupleOf(table, key);
    if (tuple.length() > KeyTuple.BYTES_MAX) {
      return refused(
          RefusalCode.TOO_LARGE,
          "the key has " + tuple.length() + " bytes; the maximum is " + KeyTuple.BYTES_MAX);
    }
    int columns = table.partitionKeyColumns();
    boolean isWholeKey = columns == key.parts().size();
    Slot slot = Slot.of(isWholeKey ? tuple : KeyTuple.encode(key.prefix(columns)));
    return HomeResolver.resolve(directory, table, key, writeRegion)
        .map(home -> new RowPlace(home, slot, StoredKey.row(table.id(), slot, tuple)));
  }

  /**
   * Fills in the region column of a key that the caller left empty. With a rule by region column,
   * an empty text stands for the caller's own region, since no region has an empty name.
   *
   * @param caller the caller's region. If the directory does not contain it, the key has no home.
   * @return empty if there is nothing to fill in, or if the key does not match the table
   */
  public static Optional<Key> fillRegion(TableSpec table, Key key, Region caller) {
    if (!(table.placement().rule() instanceof HomeRule.ByRegionColumn byRegionColumn)) {
      return Optional.empty();
    }
    for (int i = 0; i < key.parts().size() && i < table.partitionKeyColumns(); i++) {
      if (table.key().get(i).name().equals(byRegionColumn.column())) {
        return key.parts().get(i) instanceof KeyPart.Text text && text.value().isEmpty()
            ? Optional.of(key.with(i, new KeyPart.Text(caller.name())))
            : Optional.empty();
      }
    }
    return Optional.empty();
  }

  static Optional<Refusal> checkSupported(TableSpec table) {
    return table.placement().partitioning() == Partitioning.HASH
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                table.label() + " is range-partitioned, which this release does not support"));
  }

  private static Optional<Refusal> checkKey(TableSpec table, Key key) {
    List<KeyPart> parts = Chunks.rowOf(table, key).parts();
    if (parts.size() != table.key().size()) {
      return invalidKey(KeyText.miscount(table, parts.size()));
    }
    Optional<Refusal> mistyped = checkTypes(table, parts);
    return mistyped.isEmpty()
            && isEmpty(parts.get(0))
            && parts.stream().allMatch(Placement::isEmpty)
        ? invalidKey("the key is empty; " + KeyText.describeKey(table))
        : mistyped;
  }

  /** Checks the components of a key, or of its beginning. */
  static Optional<Refusal> checkTypes(TableSpec table, List<KeyPart> parts) {
    for (int i = 0; i < parts.size(); i++) {
      KeyColumn column = table.key().get(i);
      if (parts.get(i).type() != column.type()) {
        return invalidKey(
            "key column %s has type %s, not %s; %s"
                .formatted(
                    ColumnView.describe(table).key().get(i).name(),
                    column.type(),
                    parts.get(i).type(),
                    KeyText.describeKey(table)));
      }
    }
    return Optional.empty();
  }

  /** A key that has only empty components is a mistake, such as an unset variable. */
  private static boolean isEmpty(KeyPart part) {
    return (part instanceof KeyPart.Text text && text.value().isEmpty())
        || (part instanceof KeyPart.Binary bytes && bytes.value().isEmpty());
  }

  private static Optional<Refusal> invalidKey(String message) {
    return Optional.of(Refusal.of(RefusalCode.INVALID_KEY, message));
  }

  private static <T> Outcome<T> refused(RefusalCode code, String message) {
    return Outcome.refused(Refusal.of(code, message));
  }
}
