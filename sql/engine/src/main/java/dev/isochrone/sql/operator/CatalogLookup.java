package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.SystemTable;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.zone.store.record.Cursor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rows of a catalog table that have certain values in one of its {@link SystemTable#keys}. */
public record CatalogLookup(
    SystemTable table, List<ValueSlot> outputs, ValueSlot column, IndexPath.Equality equality)
    implements Node {
  @Override
  public Cursor open(Execution run) {
    Map<Set<Object>, List<@Nullable Object[]>> found = run.once(this, HashMap::new);
    List<@Nullable Object[]> rows =
        found.computeIfAbsent(new HashSet<>(equality.values(run)), keys -> find(keys, run));
    return Cursors.over(rows.iterator(), outputs, run);
  }

  private List<@Nullable Object[]> find(Set<Object> keys, Execution run) {
    int position = outputs.indexOf(column);
    return table.source().rows(run.context(), Optional.of(keys)).stream()
        .filter(row -> keys.contains(row[position]))
        .toList();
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
