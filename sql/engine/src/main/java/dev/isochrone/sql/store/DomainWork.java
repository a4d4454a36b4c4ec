package dev.isochrone.sql.store;

import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Set;

/**
 * What each other residency domain must do to its own rows for a transaction with DDL, because the
 * gateway may not read those rows. For example, one node in each domain validates a new index.
 *
 * @param domains the domains of the tables, which may include that of this node
 */
public record DomainWork(Set<DomainName> domains, String database, List<Step> steps) {
  /** A part of the work. The steps run in their order. */
  public sealed interface Step {}

  /** An edit of the transaction's schema. */
  public record Edited(List<TableSpec> created, List<TableSpec> changed, List<TableSpec> dropped)
      implements Step {}

  /** The kinds of tasks. Their names travel between nodes. */
  public enum Kind {
    /** Gives the next task the user, times and settings of the session. */
    SESSION,
    /** Checks the rows against a new index or constraint. */
    VALIDATE,
    /** Copies the rows into the new table of a rewrite. */
    REWRITE,
    TRUNCATE,
    /** Fails if the table has rows. */
    REQUIRE_EMPTY,
    /** Fails if a row refers, by a foreign key, to any of the given keys of its parent table. */
    REQUIRE_UNREFERENCED
  }

  /**
   * Work on the rows of one table. Its arguments are SQL values, and none of them comes from a row
   * of the table.
   */
  public record Task(Kind kind, int tableOid, List<?> arguments) implements Step {
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Both ends know the types.
    public <T> T argument(int position) {
      return (T) arguments.get(position);
    }

    public int number(int position) {
      return this.<Long>argument(position).intValue();
    }
  }
}
