package dev.isochrone.sql.bind;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The column {@code tableoid} of a table with {@code PARTITION BY}: the OID of the partition that
 * has the current row. It is computed from the row's value in the partitioning column.
 *
 * @param operands two values. The first is the row's value in the partitioning column. The second
 *     is the row's {@link Range#presence}, which is null exactly if an outer join has found no row.
 *     The result is then null, too
 */
record PartitionOid(Table table, List<Scalar> operands) implements Scalar {
  @Override
  public Type type() {
    return Types.OID;
  }

  @Override
  public @Nullable Object evaluate(Execution run) {
    return operands.get(1).evaluate(run) == null
        ? null
        : table
            .partitionMap()
            .of(operands.get(0).evaluate(run))
            .map(partition -> (long) partition.oid())
            .orElse(null);
  }

  @Override
  public Scalar withOperands(List<Scalar> others) {
    return new PartitionOid(table, others);
  }
}
