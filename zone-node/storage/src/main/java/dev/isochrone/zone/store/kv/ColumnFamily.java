package dev.isochrone.zone.store.kv;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The column families of a partition's engine: its separate sorted maps, which Xodus calls stores.
 * Their numbers are part of checksums and exports, and their names are store names on disk, so
 * neither may be reused.
 *
 * <p>The numbers 10 and 12 are reserved. In a store with runs, the key 9 of {@code digests} has the
 * part of the metadata's digest that {@code locks} adds.
 */
public enum ColumnFamily {
  ROWS(1),
  OUTBOX(2),
  /** How far the changes of each partition of another region have been applied. */
  CURSORS(3),
  /** How far each other region has received the outbox. */
  PEERS(4),
  /** For each table, how its rows are routed and its writes merged. */
  RULES(5),
  /** The numbers of live rows, by table and origin. */
  COUNTS(6),
  /** The rest of the partition's metadata. */
  META(7),
  /** Client sessions, which remember the answers to their writes. */
  REQUESTS(8),
  /** The records of transactions that commit in two phases. */
  LOCKS(9),
  CONFLICTS(11),
  /**
   * Digests of other families. The first release ignores this family, so it must not be part of an
   * export, nor be trusted unless it is of the same log position as the metadata.
   */
  DIGESTS(13);

  /** The families whose keys begin with that of a row, and so with the id of a table. */
  public static final List<ColumnFamily> BY_TABLE = List.of(ROWS, CONFLICTS);

  private final int number;

  ColumnFamily(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Whether values can contain parts of rows, so that writing them unencrypted must be noted. */
  boolean hasRowContent() {
    return switch (this) {
      case ROWS, OUTBOX, LOCKS, CONFLICTS -> true;
      case CURSORS, PEERS, RULES, COUNTS, META, REQUESTS, DIGESTS -> false;
    };
  }

  /** The name of the store in engines with named stores. */
  public String storeName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The column family with this number; empty if this release has none. */
  public static Optional<ColumnFamily> numbered(int number) {
    return Arrays.stream(values()).filter(family -> family.number == number).findAny();
  }
}
