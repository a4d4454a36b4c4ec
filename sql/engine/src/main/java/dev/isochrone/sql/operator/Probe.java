package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rows of its input in a hash table, which it builds once in each run of the plan. A join
 * opens this node for each row of its other side, the <b>outer row</b>. The cursor then returns
 * that row's <b>partners</b>: the rows whose {@code keys} equal the outer row's {@code values}.
 * This is the right side of a hash join, and turns a correlated subquery into such a join.
 *
 * <p>If the outer rows are few, the join shows them all ahead ({@code prefetch}), and this node
 * builds a <b>narrow</b> table with only their partners. For that it adds a <b>key filter</b>,
 * {@code key = ANY (...)}, to its scan. A search for any other key builds the whole table.
 *
 * @param input reads no value of the outer row
 * @param keys expressions over the input's rows
 * @param values expressions over the outer row, one for each key
 * @param outputs those of the input that its keys or later nodes read
 * @param outerRowsMax up to so many outer rows, their keys become a filter on the scan at the
 *     bottom of the input; 0 for no narrow table
 */
public record Probe(
    Node input, List<Scalar> keys, List<Scalar> values, List<ValueSlot> outputs, int outerRowsMax)
    implements Stage, Prefetcher {
  /**
   * Limits a key filter. A filter that is too large to be sent to the partitions would bring the
   * whole table to the gateway.
   */
  private static final int FILTER_BYTES_MAX = 2 << 20;

  /** The tables of one run. */
  private static final class Tables {
    @Nullable HashTable whole;

    /** Has the rows for {@code narrowKeys}. */
    @Nullable HashTable narrow;

    final Set<List<@Nullable Object>> narrowKeys = new HashSet<>();
  }

  public Probe(Node input, List<Scalar> keys, List<Scalar> values) {
    this(input, keys, values, input.outputs(), /* outerRowsMax= */ 0);
  }

  @Override
  public Cursor open(Execution run) {
    Tables tables = run.once(this, Tables::new);
    // The narrow table has only the partners of the keys that `prefetch` saw. For another key it
    // would wrongly find none.
    boolean isNarrow =
        tables.whole == null
            && tables.narrow != null
            && tables.narrowKeys.contains(Scalars.hashKey(keys, run.evaluate(values)));
    return (isNarrow ? requireNonNull(tables.narrow) : table(run)).find(values, run);
  }

  /** The table with all rows. */
  public HashTable table(Execution run) {
    Tables tables = run.once(this, Tables::new);
    if (tables.whole == null) {
      tables.narrow = null;
      tables.whole = build(input, run);
    }
    return tables.whole;
  }

  /** The table with all rows, if it has been built already. */
  Optional<HashTable> builtTable(Execution run) {
    return Optional.ofNullable(run.once(this, Tables::new).whole);
  }

  private HashTable build(Node source, Execution run) {
    Memory.Account memory = run.memory().open(this);
    return HashTable.build(source.open(run), outputs, keys, run, memory);
  }

  @Override
  public int firstBatchRows(Execution run) {
    Tables tables = run.once(this, Tables::new);
    return tables.whole == null && tables.narrow == null ? outerRowsMax : 0;
  }

  /**
   * Builds the narrow table if this batch has all outer rows, so that only their partners are read:
   * a semi-join. It never wants a second batch.
   */
  @Override
  public boolean prefetch(Cursor outer, boolean isLast, Execution run) {
    if (isLast) {
      Tables tables = run.once(this, Tables::new);
      List<@Nullable Object[]> wanted = new ArrayList<>();
      long bytes = 0;
      while (outer.next()) {
        @Nullable Object[] row = run.evaluate(values);
        if (tables.narrowKeys.add(Scalars.hashKey(keys, row))) {
          wanted.add(row);
          bytes += ValueCodec.writeRow(new ByteWriter(), row).toBytes().length();
        }
      }
      // No narrow table is built then, so the first search builds the whole one.
      if (bytes > FILTER_BYTES_MAX) {
        tables.narrowKeys.clear();
        return false;
      }
      tables.narrow =
          build(
              filtered(
                  input,
                  IntStream.range(0, keys.size()).mapToObj(i -> isAmong(i, wanted)).toList()),
              run);
    }
    return false;
  }

  /**
   * The key filter for one key: its value is among those that the outer rows have at that position.
   * With several keys, the filters also pass combinations that no outer row has, which does no
   * harm.
   */
  private Scalar isAmong(int position, List<@Nullable Object[]> wanted) {
    Type type = keys.get(position).type();
    return new Quantified(
        Routines.BUILT_IN.operator("=", List.of(type, type)),
        /* isAll= */ false,
        keys.get(position),
        new Scalar.Constant(
            type.array(),
            SqlArray.of(wanted.stream().map(row -> row[position]).distinct().toList())));
  }

  private static Node filtered(Node node, List<Scalar> conditions) {
    if (node instanceof TableScan) {
      return new Filter(node, conditions);
    }
    return node.withFirstInput(filtered(node.inputs().get(0), conditions));
  }

  @Override
  public List<Scalar> scalars() {
    return Cursors.concat(keys, values);
  }

  @Override
  public Node withInput(Node other) {
    return new Probe(other, keys, values, outputs, outerRowsMax);
  }

  @Override
  public String describe(ScalarText text) {
    return keys.isEmpty()
        ? "Keep rows"
        : "Hash (" + text.of(keys, ", ") + ") = (" + text.of(values, ", ") + ")";
  }
}
