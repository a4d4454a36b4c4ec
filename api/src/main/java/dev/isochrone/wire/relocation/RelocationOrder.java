package dev.isochrone.wire.relocation;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.ResidencyDomain;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An operator's order for a relocation, in the form that the controllers use. It changes which
 * regions store the rows of a table, some of these rows, or the rows of a residency domain.
 */
public sealed interface RelocationOrder {
  /** Whether rows may get a home in another residency domain. */
  boolean mayLeaveDomain();

  /**
   * Changes a table's home rule, which gives each row its home, or its number of copies. If the
   * order changes nothing, regions only remove the rows of which they are not holders.
   *
   * @param homes for a rule that maps the values of a column to regions, such as {@code DE} to
   *     eu-west: new values, and values that get another home
   * @param pinned the next home of a table with one home
   */
  record OfTable(
      TableName table,
      SortedMap<String, Region> homes,
      Optional<Region> pinned,
      Optional<Copies> copies,
      boolean mayLeaveDomain)
      implements RelocationOrder {
    public OfTable {
      homes = Collections.unmodifiableSortedMap(new TreeMap<>(homes));
    }

    @Override
    public String toString() {
      return "the placement of " + table;
    }
  }

  /**
   * Moves some rows of a table, a <b>scope</b>, to a home whose copies are in other regions. A
   * scope is, for example, one partition key, or all rows with one value of the home column.
   *
   * @param tableId the id of the table for which the hashes in the path were computed
   * @param path the scope, and the wider scopes that contain it. It names keys and values by hashes
   */
  record OfScope(TableName table, int tableId, ScopePath path, Region to, boolean mayLeaveDomain)
      implements RelocationOrder {
    @Override
    public String toString() {
      return "the home of " + path.scope() + " in " + table;
    }
  }

  /** Gives a domain other members. No home changes. */
  record OfDomain(ResidencyDomain domain) implements RelocationOrder {
    @Override
    public boolean mayLeaveDomain() {
      return false;
    }

    @Override
    public String toString() {
      return "the regions of domain " + domain.name();
    }
  }
}
