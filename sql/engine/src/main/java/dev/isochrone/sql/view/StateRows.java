package dev.isochrone.sql.view;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.ViewState;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads and encodes the rows of a materialized view's hidden table. That table keeps the running
 * state of the view's aggregates, such as the sum and count behind an average.
 *
 * <p>The row with the id zero is the {@link Progress}: the moment that the view has reached. Each
 * other row is a group of the view's query, with a state for each aggregate and then its number of
 * rows. A count is an integer; a sum or average is null, or a record of sum and count. All values
 * of a row are encoded into one binary field.
 */
public final class StateRows {
  private static final String FIELD = "sql_state";

  private StateRows() {}

  /** Defines the hidden table. Its key is one UUID, the id of the row. */
  public static TableSpec newSpec(
      int id, TableName name, TableSpec.Placement placement, TableAttributes attributes) {

    return new TableSpec(
        id, name, ViewState.KEY, 1, List.of(), placement, TableSpec.Versions.FIRST, attributes);
  }

  /** A group has the same key in the view and in the hidden table. */
  static Key key(UUID id) {
    return Key.of(new KeyPart.Uuid(id));
  }

  static StoreTransaction.Row row(UUID id, List<@Nullable Object> values) {
    Bytes bytes = ValueCodec.write(new ByteWriter(), values).toBytes();
    return new StoreTransaction.Row(key(id), Document.of(Map.of(FIELD, new Value.Binary(bytes))));
  }

  static List<Optional<List<?>>> get(
      SqlTransaction transaction, Materialization view, List<UUID> ids, Guard guard) {
    return transaction
        .table(view.state().spec())
        .get(Lists.transform(ids, StateRows::key), guard)
        .stream()
        .map(found -> found.<List<?>>map(StateRows::values))
        .toList();
  }

  private static List<?> values(Document document) {
    try {
      return (List<?>)
          requireNonNull(
              ValueCodec.read(new ByteReader(document.get(FIELD, Value.Binary.class).value())));
    } catch (FormatException | MappingException e) {
      throw SqlState.DATA_CORRUPTED.error(
          "a materialized view is damaged; drop it and create it again");
    }
  }
}
