package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/**
 * What makes a table partitioned, or a partition, in the sense of PostgreSQL's {@code PARTITION
 * BY}. {@code at} is the position of a clause in the statement's text, for errors.
 */
public sealed interface PartitionClause {
  /** How rows are assigned to partitions. Definitions store a constant's position in this list. */
  enum Strategy {
    RANGE,
    LIST,
    HASH
  }

  /** {@code PARTITION BY}. */
  record By(int at, Strategy strategy, String column) implements PartitionClause {}

  /** {@code PARTITION OF}. */
  record Of(QualifiedName parent, Bound bound) implements PartitionClause {}

  /**
   * {@code FOR VALUES}, or without a strategy {@code DEFAULT}.
   *
   * @param values those of a list, the two ends of a range, or modulus and remainder
   */
  record Bound(int at, Optional<Strategy> strategy, List<Expr> values) {}
}
