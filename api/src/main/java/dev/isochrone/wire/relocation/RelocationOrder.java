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

/** What a relocation changes, as the controllers know it. */
public sealed interface RelocationOrder {
  /** Whether rows may get a home in another residency domain. */
  boolean mayLeaveDomain();

  /**
   * Changes a table's rule or copies. Without a change, regions only remove the rows that they do
   * not hold.
   *
   * @param homes further values of a rule by value, and values that get another home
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
   * Moves rows to a home whose copies are in other regions.
   *
   * @param tableId the id for which the tokens of the path were computed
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
