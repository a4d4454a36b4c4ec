package dev.isochrone.sql.bind;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The column {@code tableoid} of a partitioned table: the OID of the partition that has a row.
 *
 * @param operands the value by which the table is partitioned, and the {@link Range#presence} of
 * the row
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
