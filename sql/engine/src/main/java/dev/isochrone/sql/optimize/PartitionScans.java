package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.Append;
import dev.isochrone.sql.operator.PartitionChoice;
import dev.isochrone.sql.operator.PartitionChoice.Kind;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Table;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Replaces the scan of a table with {@code PARTITION BY} by the scans of its partitions. It leaves
 * out the partitions that the conditions on the partitioning column rule out.
 */
final class PartitionScans {
  /**
   * The test on the partitioning column for each operator. {@code >} counts as {@code >=}, which
   * can only keep too many partitions.
   */
  private static final Map<String, Kind> KINDS =
      Map.of(
          "=",
          Kind.EQUAL,
          Comparison.IS_NULL,
          Kind.IS_NULL,
          ">",
          Kind.AT_LEAST,
          ">=",
          Kind.AT_LEAST,
          "<=",
          Kind.AT_MOST,
          "<",
          Kind.BELOW);

  private PartitionScans() {}

  /**
   * Returns a plan that appends the scans of the partitions. A comparison with a constant rules
   * partitions out at once. A comparison with another value, such as {@code day >= $1}, does so
   * when the scan opens.
   *
   * <p>The new scans write to the same output slots as the original scan, so the table's row
   * security policies, which read those slots, still apply.
   *
   * @param planner plans a scan with the conditions
   */
  static Node of(TableScan scan, List<Scalar> conditions, Function<TableScan, Node> planner) {
    PartitionMap map = scan.table().partitionMap();
    ValueSlot key = scan.outputs().get(map.position());
    var choice =
        new PartitionChoice(
            scan.table(),
            conditions.stream()
                .flatMap(condition -> Comparison.impliedBy(condition, scan.outputs()))
                .flatMap(found -> Stream.concat(Stream.of(found), TimeBounds.impliedBy(found)))
                .filter(found -> found.isOf(key) && !Scalars.hasSubquery(found.other()))
                .filter(found -> found.symbol().equals("=") || found.fitsOrderOf(map.type()))
                .flatMap(found ->
                    Stream.ofNullable(found.isAny() ? Kind.AMONG : KINDS.get(found.symbol()))
                        .map(kind -> new PartitionChoice.Test(kind, found.other())))
                .toList());
    Set<Table> possible =
        choice
            .by(Scalar.Constant.class::isInstance)
            .choose(value -> ((Scalar.Constant) value).value());
    List<Table> partitions = map.ordered().stream().filter(possible::contains).toList();
    return new Append(
        choice,
        partitions,
        partitions.stream()
            .map(each -> planner.apply(new TableScan(each, scan.outputs())))
            .toList(),
        scan.outputs());
  }
}
