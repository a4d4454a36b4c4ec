package dev.isochrone.sql.dml;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Triggers;
import java.util.stream.Stream;

/** What an insert, update or delete does to its table. */
interface Modification {
  /** The command tag without its count. */
  String verb();

  /** Finds or makes the rows. */
  Node source();

  /** The expressions that give new rows their values. */
  Stream<Scalar> computed();

  /** Fires the BEFORE STATEMENT triggers, unless they have fired. */
  @CanIgnoreReturnValue
  Triggers.Firing begin(RowWriter writer);

  /**
   * Changes the rows of the source through {@code writer}, and shows each changed row to {@code
   * changed}, which counts it and computes {@code RETURNING}.
   */
  void apply(Execution run, RowWriter writer, ChangedRows changed);
}
