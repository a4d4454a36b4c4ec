package dev.isochrone.sql.plan;

import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A table of the catalog, whose rows are computed when it is read.
 *
 * @param keys the names of the columns that have the OID or name of a relation, for lookups
 */
public record SystemTable(
    int oid,
    String schema,
    String name,
    List<Type.Field> columns,
    Set<String> keys,
    Source source) {
  /** Computes rows. */
  public interface Source {
    /**
     * Computes all rows if {@code keys} is empty. Otherwise it may leave out the rows that have
     * none of these values in a key column.
     */
    List<@Nullable Object[]> rows(Context context, Optional<Set<Object>> keys);
  }
}
