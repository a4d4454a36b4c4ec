package dev.isochrone.model.access;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What a request concerns: rows of a table, a whole table, or the cluster. A node permits the
 * request only if the caller's grants cover its target.
 *
 * @param table empty for the cluster
 * @param residency the named set of regions that the table's rows must not leave; empty if it has
 *     none or does not exist
 * @param homes every region that can be the home of a row in question. Computed only for grants
 *     with a condition on homes. Empty if the homes are unknown, and no such grant then applies
 * @param isById the request has only the id of the table. A refusal then names the table only to a
 *     caller that may see it
 * @param status whether SQL's privileges and policies change which grants the request needs
 */
public record Target(
    Optional<TableName> table,
    Optional<DomainName> residency,
    Supplier<Set<Region>> homes,
    boolean isById,
    Status status) {
  /** What the privileges and policies of SQL mean for a request. */
  public enum Status {
    /** The caller's grants alone decide. */
    ORDINARY,
    /**
     * The table has row security, and the request would bypass its policies, which only SQL
     * applies. So the caller also needs a grant of the action {@code ADMIN}.
     */
    UNFILTERED,
    /** A privilege of SQL permits the request, so it needs no grant. */
    VOUCHED
  }

  /** Only grants without conditions on tables and rows cover the cluster. */
  public static final Target CLUSTER =
      new Target(Optional.empty(), Optional.empty(), Set::of, /* isById= */ false);

  public Target(
      Optional<TableName> table,
      Optional<DomainName> residency,
      Supplier<Set<Region>> homes,
      boolean isById) {
    this(table, residency, homes, isById, Status.ORDINARY);
  }

  /**
   * Rows of a table. An index or a hidden copy gets the name of the table that users know, so that
   * the same grants cover it. A dropped table keeps its hidden name, because a new table can have
   * taken the old one.
   */
  public static Target of(TableSpec table, Supplier<Set<Region>> homes) {
    return new Target(
        Optional.of(table.dropped().isPresent() ? table.name() : table.visibleName()),
        table.placement().residency(),
        homes,
        /* isById= */ false);
  }

  /** A table that does not exist. */
  public static Target ofUnknown(TableName table) {
    return new Target(Optional.of(table), Optional.empty(), Set::of, /* isById= */ false);
  }

  /** Whether this is a dropped table, under the name by which it is kept. */
  public boolean isDropped() {
    return table.isPresent() && table.get().namespace().equals(Dropped.NAMESPACE);
  }

  /** A copy for a request that has only the id of the table. */
  public Target byId() {
    return new Target(table, residency, homes, /* isById= */ true, status);
  }

  public Target with(Status other) {
    return other == status ? this : new Target(table, residency, homes, isById, other);
  }
}
