package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Slot;
import dev.isochrone.sql.plan.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rows of its input in a hash table, which it builds once in a run. Each cursor returns
 * the rows whose keys equal the current values. This is the right side of a hash join, and makes
 * correlated subqueries cheap.
 *
 * @param input reads no outer slot
 */
public record Probe(Node input, List<Scalar> keys, List<Scalar> values) implements Stage {
  private static final int BUCKET_BYTES = 96;

  /**
   * The rows of the input, in their order and by their keys. A row with a null key has no bucket.
   */
  record HashTable(
      List<Slot> slots,
      List<@Nullable Object[]> rows,
      Map<List<@Nullable Object>, List<@Nullable Object[]>> buckets) {}

  @Override
  public Cursor open(Execution run) {
    HashTable table = run.once(this, () -> build(run));
    return Cursors.over(find(table, run).iterator(), table.slots(), run);
  }

  HashTable build(Execution run) {
    Memory.Account memory = run.memory().open(this);
    HashTable table = new HashTable(input.outputs(), new ArrayList<>(), new HashMap<>());
    for (Cursor rows = input.open(run); rows.next(); ) {
      Object[] row = memory.hold(run.evaluate(table.slots()));
      table.rows().add(row);
      List<@Nullable Object> key = Scalars.hashKey(keys, run.evaluate(keys));
      if (!key.contains(null)) {
        table
            .buckets()
            .computeIfAbsent(
                key,
                any -> {
                  memory.add(BUCKET_BYTES + Memory.sizeOf(key));
                  return new ArrayList<>(1);
                })
            .add(row);
      }
    }
    return table;
  }

  List<@Nullable Object[]> find(HashTable table, Execution run) {
    return table.rows().isEmpty()
        ? List.of()
        : table.buckets().getOrDefault(Scalars.hashKey(keys, run.evaluate(values)), List.of());
  }

  @Override
  public List<Scalar> scalars() {
    return Cursors.concat(keys, values);
  }

  @Override
  public Node withInput(Node other) {
    return new Probe(other, keys, values);
  }

  @Override
  public String describe(ScalarText text) {
    return keys.isEmpty()
        ? "Keep in memory"
        : "Hash (" + text.of(keys, ", ") + ") = (" + text.of(values, ", ") + ")";
  }
}
