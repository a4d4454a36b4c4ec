package dev.isochrone.sql.dml;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.write.RowWriter;

/** What an insert, update or delete does to its table. */
interface Modification {
  /** The command tag without its count. */
  String verb();

  /** Finds or makes the rows. */
  Node source();

  void apply(Execution run, RowWriter writer, ChangedRows changed);
}
