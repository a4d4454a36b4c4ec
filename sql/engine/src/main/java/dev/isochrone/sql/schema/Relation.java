package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/** An object of {@code pg_class}. The relations of a schema have different names. */
public sealed interface Relation permits Table, View, Sequence, Index {
  int oid();

  String schema();

  String name();

  /** The stored table that has the definition. For an index, it is that of its table. */
  TableSpec spec();

  Optional<String> comment();
}
