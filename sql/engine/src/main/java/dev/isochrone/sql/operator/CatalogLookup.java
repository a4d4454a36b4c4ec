package dev.isochrone.sql.operator;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Sets;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.SystemTable;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Returns the rows of a catalog table that have certain values in one of its {@link
 * SystemTable#keys}.
 *
 * <p>Catalog rows are computed on demand. A join opens this plan node for each outer row, so the
 * node asks the table's source only for new values, and keeps the rows for the rest of the plan's
 * execution.
 */
public record CatalogLookup(
    SystemTable table, List<ValueSlot> outputs, ValueSlot column, IndexPath.Equality equality)
    implements Node {
  /**
   * A source may compute more rows than it is asked for. Once it has computed so many, it is
   * cheaper to ask for the whole table once.
   */
  private static final int COMPUTED_ROWS_MAX = 5_000;

  /** The rows of one run, by their keys. */
  private static final class Found {
    final ListMultimap<Object, @Nullable Object[]> rows = ArrayListMultimap.create();
    final Set<Object> asked = new HashSet<>();
    long computed;

    /** Whether {@code rows} has the whole table, so that no key needs asking any more. */
    boolean isWhole;
  }

  @Override
  public Cursor open(Execution run) {
    Found found = run.once(this, Found::new);
    Set<Object> keys = new LinkedHashSet<>(equality.values(run));
    if (!found.isWhole && !found.asked.containsAll(keys)) {
      find(found, Set.copyOf(Sets.difference(keys, found.asked)), run);
    }
    return Cursors.over(
        keys.stream().flatMap(key -> found.rows.get(key).stream()).toList().iterator(),
        outputs,
        run);
  }

  /** Adds the rows of these new keys to {@code found}, or else all rows that it still lacks. */
  private void find(Found found, Set<Object> keys, Execution run) {
    int position = outputs.indexOf(column);
    found.isWhole = found.computed > COMPUTED_ROWS_MAX;
    for (@Nullable Object[] row :
        table.source().rows(run.context(), found.isWhole ? Optional.empty() : Optional.of(keys))) {
      Object key = row[position];
      found.computed++;
      if (key != null && (found.isWhole ? !found.asked.contains(key) : keys.contains(key))) {
        found.rows.put(key, row);
      }
    }
    found.asked.addAll(keys);
  }

  @Override
  public List<Scalar> scalars() {
    return List.of(equality.value());
  }

  @Override
  public String describe(ScalarText text) {
    return "Lookup " + table.name() + " by " + column.name();
  }
}
