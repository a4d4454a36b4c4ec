package dev.isochrone.sql.store;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * The border of this node's residency domain. A table with residency by home keeps the rows of each
 * home in that home's domain, so its rows can lie on both sides. SQL sees only the rows inside the
 * border, so unique values and foreign keys hold within each domain.
 */
public interface Border {
  /** For work without a node: everything is inside. */
  Border NONE = (table, key) -> Side.INSIDE;

  /** The setting by which a session accepts that it sees one domain. It names that domain. */
  String SETTING = "isochrone.domain";

  /** The value of {@link #SETTING} for the domain of whichever node serves the session. */
  String LOCAL = "local";

  /** Where a row belongs. */
  enum Side {
    INSIDE,
    OTHER_DOMAIN,
    NO_DOMAIN
  }

  /** Whether no single node can read all stored rows of a table. */
  static boolean divides(TableSpec table) {
    return table.placement().homeDomains().size() > 1;
  }

  /**
   * Tells where the row with a key belongs, in a table with a residency. The key may be just the
   * first column, if that names the home.
   */
  Side sideOf(TableSpec table, Key key);

  /** Returns the domain of this node, if it is among the table's domains. */
  default Optional<DomainName> domainOf(TableSpec table) {
    return table.placement().domains().stream().findFirst();
  }

  /**
   * Those of a table's homes that are inside. If none is, it returns all, and the store refuses
   * them.
   */
  default List<String> narrow(TableSpec table, List<String> homes) {
    if (!table.placement().isResidentByHome()) {
      return homes;
    }
    List<String> inside =
        homes.stream().filter(home -> sideOf(table, Key.of(home)) == Side.INSIDE).toList();
    return inside.isEmpty() ? homes : inside;
  }
}
