package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/** A sequence. */
public record Sequence(SqlObject object, SequenceDefinition definition) implements Relation {
  @Override
  public int oid() {
    return object.oid();
  }

  @Override
  public String schema() {
    return object.schema();
  }

  @Override
  public String name() {
    return object.name();
  }

  @Override
  public TableSpec spec() {
    return object.spec();
  }

  @Override
  public Optional<String> comment() {
    return object.comment(0);
  }
}
