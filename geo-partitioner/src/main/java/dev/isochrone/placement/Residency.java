package dev.isochrone.placement;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides in which regions the rows of a table may be stored. Thread-safe. */
@FunctionalInterface
public interface Residency {
  /** Allows every table in every region. */
  Residency ANYWHERE = (tableId, region) -> new Decision(Permission.MAY_HOLD, Optional.empty());

  /** Whether a region may hold a table's rows. */
  enum Permission {
    /** The region may store the rows. */
    MAY_HOLD,
    /**
     * The region must not store the rows: they are bound to a residency domain of other regions.
     */
    MUST_NOT_HOLD,
    /** The region gets the rows of some homes: {@link #isRecipient} decides for each row. */
    SOME_ROWS,
    /** The table was dropped. Its rows are no longer needed anywhere. */
    DROPPED_TABLE,
    /** This directory does not know the table yet, or where its rows go, so the link must wait. */
    UNKNOWN_TABLE
  }

  /**
   * Whether a region may hold a table's rows, with the residency domain that decides it.
   *
   * @param domain the domain to which the table is bound; empty if there is none
   */
  record Decision(Permission permission, Optional<DomainName> domain) {
    /** The refusal for a region that must not store the rows. */
    public Refusal refusal(Region region) {
      return Refusal.of(
          RefusalCode.NOT_RESIDENT,
          "the rows belong to "
              + domain.map(name -> "the residency domain " + name).orElse("a residency domain")
              + ", which does not include "
              + region);
    }
  }

  /** Decides for a table and a region. */
  Decision of(int tableId, Region region);

  /** Decides for a row of a table with the permission {@link Permission#SOME_ROWS}. */
  default boolean isRecipient(StoredKey key, Region region) {
    return of(key.tableId(), region).permission() == Permission.MAY_HOLD;
  }

  /**
   * The rules for rows that their home region sends to others. If the table has fewer copies than
   * regions, only the regions chosen for copies may receive the rows.
   *
   * @param home the sending region
   */
  static Residency of(Supplier<Directory> directory, Region home) {
    return new Recipients(directory, home);
  }

  /** The rules of the directory that is current at the time of each call. */
  static Residency of(Supplier<Directory> directory) {
    return (tableId, region) -> {
      Directory current = directory.get();
      return current
          .table(tableId)
          .map(table ->
              new Decision(
                  mayReceive(current, table, region)
                      ? Permission.MAY_HOLD
                      : Permission.MUST_NOT_HOLD,
                  table.placement().residency()))
          .orElseGet(() ->
              new Decision(
                  current.wasDropped(tableId) ? Permission.DROPPED_TABLE : Permission.UNKNOWN_TABLE,
                  Optional.empty()));
    };
  }

  /**
   * Whether a region may receive changes of a table. That includes the regions that get or lose its
   * rows in a relocation, because changes for them can be on their way until the relocation ends.
   */
  private static boolean mayReceive(Directory directory, TableSpec table, Region region) {
    return directory.mayHold(table, region)
        || directory
            .relocation()
            .filter(open -> open.others(table.id()).contains(region))
            .isPresent();
  }
}
