package dev.isochrone.sql.schema;

import com.google.common.base.Preconditions;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.sql.syntax.PlacementComment;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the rows of a table over homes, although its statements name no region. Each row is
 * stored under the name of a home, which one of its columns has. A row has a home of its own
 * ({@code locality = 'by-row'}), has that of its parent ({@code home_of}), or is in all homes
 * ({@code locality = 'global'}). The {@linkplain dev.isochrone.sql.schema overview} has the
 * invariants.
 *
 * @param isGlobal whether each home has all rows
 * @param column the number of the column that has a row's home
 * @param isHidden whether the catalog and {@code *} leave that column out
 * @param parentColumn the number of the column whose foreign key gives a row its home; 0 for none
 * @param homes ascending
 * @param anchor the home that regions without a home of their own use. It is also the arbiter of
 *     all unique values that are neither integers nor UUIDs
 * @param trustsUuids whether two homes never get the same UUID, so that it needs no claim
 * @param tiedAt when the foreign key of the parent column became valid again; MIN if it always was.
 *     Since then, the rows are in the homes of their parents
 */
public record Locality(
    boolean isGlobal,
    int column,
    boolean isHidden,
    int parentColumn,
    List<String> homes,
    String anchor,
    boolean trustsUuids,
    HlcTimestamp tiedAt) {
  public static final String HIDDEN_COLUMN = PlacementComment.HOME_COLUMN;

  public Locality {
    homes = List.copyOf(homes);
    Preconditions.checkArgument(homes.contains(anchor), "the anchor is no home");
  }

  public Locality withTie(HlcTimestamp at) {
    return new Locality(isGlobal, column, isHidden, parentColumn, homes, anchor, trustsUuids, at);
  }

  public boolean isInherited() {
    return parentColumn != 0;
  }

  /**
   * The home that has the claims of the unique values whose first column has this value. Integers
   * and UUIDs are spread over all homes.
   */
  public String arbiter(@Nullable Object value) {
    if (value instanceof Long id) {
      return homes.get(Stripes.of(id, homes.size()));
    }
    return value instanceof UUID id ? homes.get(Stripes.of(id, homes.size())) : anchor;
  }

  /**
   * Whether rows in two homes could violate a unique index, so that it needs claims. They can't in
   * a global table, or with a trusted UUID as the primary key. Nor can they if the index includes
   * the home column or the parent column, because equal values then share a home. But rows with a
   * null parent can be anywhere, which matters if nulls are equal.
   */
  public boolean needsClaims(TableDefinition table, Part.Indexed index) {
    List<Integer> keys = index.shape().plainKeys();
    boolean isTrusted =
        trustsUuids
            && index.kind() == Index.Kind.PRIMARY
            && keys.size() == 1
            && table.column(keys.get(0)).orElseThrow().type().is(Types.UUID);
    return index.kind() != Index.Kind.PLAIN
        && !(isGlobal
            || isTrusted
            || keys.contains(column)
            || (keys.contains(parentColumn) && !index.shape().areNullsEqual()));
  }

  /** The same with other homes, of which there is at least one. */
  public Locality withHomes(List<String> others) {
    return new Locality(
        isGlobal,
        column,
        isHidden,
        parentColumn,
        others,
        others.contains(anchor) ? anchor : others.get(0),
        trustsUuids,
        tiedAt);
  }
}
