package dev.isochrone.sql.workspace;

import com.google.common.collect.Sets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Where a transaction may have <b>strays</b>: rows that are not in the home of their parent. In a
 * table with {@code home_of}, each row belongs in the home of the row that its foreign key refers
 * to, but a transaction can separate the two for a while. Immutable.
 *
 * <p>Readers and unique indexes look for the children of a row only in that row's home. These rules
 * make that safe:
 *
 * <ol>
 *   <li>A table has no committed strays if that foreign key is valid, and is the only one of its
 *       column that leads to rows with homes ({@code Reference.ofHomes}). Any other table is
 *       searched in all homes, and the validation of its key moves the strays to their parents.
 *   <li>If a transaction separates a child from its parent, both their homes are in {@link #homes}.
 *       A search of one of these homes then includes the others.
 *   <li>{@code ChildMoves} takes each such child to its parent before the commit.
 * </ol>
 *
 * <p>For example, a statement gives a project in eu-west to a team in us-east. Its triggers search
 * both homes for the project's files, and the files move when the statement ends. The transaction
 * has written to both homes, so the wider search needs no further region.
 *
 * @param homes the homes in which the transaction has moved a row, removed a parent or written a
 *     child without a parent, and those in which it has added a parent afterwards
 * @param awaited the missing parents of the children that it has written. Under a deferred foreign
 *     key, another transaction can commit such a parent in any home
 */
public record Strays(Set<String> homes, Set<Parent> awaited) {
  public static final Strays NONE = new Strays(Set.of(), Set.of());

  /**
   * Once so many parents are missing, {@code awaited} no longer changes. So the transaction counts
   * as lacking a parent until it ends.
   */
  private static final int AWAITED_MAX = 128;

  /** The row that has these values in the unique index with this OID. */
  public record Parent(int index, List<Object> values) {}

  public Strays with(String home) {
    return homes.contains(home) ? this : new Strays(plus(homes, home), awaited);
  }

  /** Adds a child in this home whose parent does not exist. */
  public Strays withOrphan(String home, Parent missing) {
    return (isFull() ? this : new Strays(homes, plus(awaited, missing))).with(home);
  }

  /** Adds a new parent in this home. */
  public Strays withParent(String home, Parent added) {
    if (isFull() || !awaited.contains(added)) {
      return with(home);
    }
    return new Strays(homes, Set.copyOf(Sets.difference(awaited, Set.of(added)))).with(home);
  }

  /**
   * Widens a search of some homes to all homes that can have children or siblings of their rows. It
   * adds {@code homes} if the search includes one of them, or if a parent is missing.
   */
  public List<String> around(List<String> some) {
    return (awaited.isEmpty() && Collections.disjoint(homes, some))
        ? some
        : Stream.concat(some.stream(), homes.stream()).distinct().sorted().toList();
  }

  private boolean isFull() {
    return awaited.size() == AWAITED_MAX;
  }

  private static <T> Set<T> plus(Set<T> set, T element) {
    return Set.copyOf(Sets.union(set, Set.of(element)));
  }
}
