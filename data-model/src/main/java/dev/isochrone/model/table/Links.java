package dev.isochrone.model.table;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * How a table of SQL relates to other tables, for example as an index or by a foreign key. This has
 * nothing to do with the links between regions. Servers that can't read the table's definition need
 * it for grants, and to refuse operations that would break a constraint. It uses names, so it
 * survives loads and restores; the directory keeps them current when a table is renamed.
 *
 * @param owner the table whose grants apply, and with which this one is dropped
 * @param parents the tables to which its foreign keys refer, or the sources of a materialized view
 */
public record Links(Kind kind, Optional<TableName> owner, SortedSet<TableName> parents) {
  public static final Links NONE = table(List.of());

  /** The links of a view, type or schema, which stores no rows. */
  public static final Links NO_ROWS = new Links(Kind.NO_ROWS, Optional.empty(), new TreeSet<>());

  /** What the table stores. The numbers are those of {@code isochrone.v1.TableLinks.Kind}. */
  public enum Kind {
    TABLE(0),
    INDEX(1),
    SEQUENCE(2),
    NO_ROWS(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  public Links {
    parents = Collections.unmodifiableSortedSet(new TreeSet<>(parents));
    if (kind != Kind.SEQUENCE && owner.isPresent() != (kind == Kind.INDEX)) {
      throw new IllegalArgumentException("an index needs an owner, and a sequence may have one");
    }
  }

  public static Links table(Collection<TableName> parents) {
    return new Links(Kind.TABLE, Optional.empty(), new TreeSet<>(parents));
  }

  public static Links index(TableName table) {
    return new Links(Kind.INDEX, Optional.of(table), new TreeSet<>());
  }

  public static Links sequence(Optional<TableName> owner) {
    return new Links(Kind.SEQUENCE, owner, new TreeSet<>());
  }

  /** Whether the table holds no rows of users. */
  public boolean isInternal() {
    return kind != Kind.TABLE;
  }

  /** The owner and the parents. */
  public List<TableName> targets() {
    return Stream.concat(owner.stream(), parents.stream()).toList();
  }

  public boolean isOwnedBy(TableName table) {
    return owner.isPresent() && owner.get().equals(table);
  }

  /** Whether the rows must agree with those of this table: as its index, or by a foreign key. */
  public boolean follows(TableName table) {
    return kind == Kind.INDEX ? isOwnedBy(table) : parents.contains(table);
  }

  /** A copy in which each table has the name that the function gives it. */
  public Links renaming(UnaryOperator<TableName> names) {
    return new Links(kind, owner.map(names), new TreeSet<>(parents.stream().map(names).toList()));
  }
}
