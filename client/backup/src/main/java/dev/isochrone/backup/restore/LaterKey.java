package dev.isochrone.backup.restore;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes, for a saved row, the key that a later rewrite of its table has given it. An erasure
 * after the rewrite names the row by that key. For example, if the primary key changed from {@code
 * id} to {@code email}, this takes the value of {@code email} from the saved row.
 *
 * @param table with its last definition before the rewrite
 * @param fields the leading columns of the later key, which the erasure names
 */
record LaterKey(Table table, List<ErasureScope.Field> fields) {

  private static final Pattern UUID_DIGITS = Pattern.compile("\\p{XDigit}{32}");

  /**
   * Whether the later key can be computed from a saved row: the table has all the fields, and no
   * rewrite has computed their values anew. The version of a field identifies the last rewrite that
   * has replaced its values, so equal versions mean comparable values.
   */
  boolean isDerivable() {
    Ancestry ancestry = table.spec().attributes().ancestry();
    return fields.stream()
        .allMatch(field ->
            ancestry.versionOf(field.name()) == field.version()
                && (positionInKey(field) >= 0 || positionInRow(field) >= 0));
  }

  /** Empty if the row has a null or another value that the rewrite would have refused. */
  Optional<Key> of(Key key, Document document) {
    @Nullable Object[] row = table.codec().decode(key, document);
    List<KeyPart> parts =
        fields.stream()
            .flatMap(field ->
                find(field, key, row).flatMap(part -> convert(part, field.type())).stream())
            .toList();
    return parts.size() == fields.size() ? Optional.of(new Key(parts)) : Optional.empty();
  }

  private Optional<KeyPart> find(ErasureScope.Field field, Key key, @Nullable Object[] row) {
    if (positionInKey(field) >= 0) {
      return Optional.of(key.parts().get(positionInKey(field)));
    }
    int at = positionInRow(field);
    Type type = table.columns().get(at).type();
    return Optional.ofNullable(row[at])
        .filter(any -> StoredValues.keyType(type).isPresent())
        .map(value -> KeyValues.encode(type, value));
  }

  private int positionInKey(ErasureScope.Field field) {
    return Lists.transform(table.spec().key(), KeyColumn::name).indexOf(field.name());
  }

  private int positionInRow(ErasureScope.Field field) {
    return Lists.transform(table.columns(), SqlColumn::field).indexOf(field.name());
  }

  /** Repeats SQL's casts of integers and UUIDs to text, and back. */
  private static Optional<KeyPart> convert(KeyPart part, KeyType type) {
    if (part.type() == type) {
      return Optional.of(part);
    } else if (type == KeyType.STRING && part instanceof KeyPart.Int64 number) {
      return Optional.of(KeyPart.of(Long.toString(number.value())));
    } else if (type == KeyType.STRING && part instanceof KeyPart.Uuid id) {
      return Optional.of(KeyPart.of(id.value().toString()));
    } else if (type == KeyType.INT64 && part instanceof KeyPart.Text text) {
      return Optional.ofNullable(Longs.tryParse(text.value().strip())).map(KeyPart::of);
    } else if (type == KeyType.UUID && part instanceof KeyPart.Text text) {
      return Optional.of(CharMatcher.anyOf("{-}").removeFrom(text.value()))
          .filter(UUID_DIGITS.asMatchPredicate())
          .map(hex ->
              KeyPart.of(
                  new UUID(
                      HexFormat.fromHexDigitsToLong(hex, 0, 16),
                      HexFormat.fromHexDigitsToLong(hex, 16, 32))));
    }
    return Optional.empty();
  }
}
