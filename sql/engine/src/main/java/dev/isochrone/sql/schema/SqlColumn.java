package dev.isochrone.sql.schema;

import dev.isochrone.model.document.Value;
import dev.isochrone.sql.type.Domain;
import dev.isochrone.sql.type.Type;
import java.util.Optional;

/**
 * A column of a table or view.
 *
 * @param number PostgreSQL's {@code attnum}; never reused
 * @param defaultText as {@code pg_get_expr} prints it with the search path {@code public}; a call
 *     of {@code nextval} for serial and identity columns
 * @param field the name of the stored key column or field. It is empty in views, and for the column
 *     that shows a whole document
 * @param missing the value of rows that were written before the column was added
 */
public record SqlColumn(
    String name,
    Type type,
    int number,
    boolean isNotNull,
    Optional<String> defaultText,
    Identity identity,
    String field,
    Value missing) {
  /** Whether the column is {@code GENERATED ... AS IDENTITY}. */
  public enum Identity {
    NONE,
    BY_DEFAULT,
    ALWAYS,
    /** No identity: each write computes the default text from the other columns. */
    STORED
  }

  /** A column without a default that may be null. */
  public static SqlColumn of(String name, Type type, int number, String field) {
    return new SqlColumn(
        name,
        type.asColumn(),
        number,
        false,
        Optional.empty(),
        Identity.NONE,
        field,
        Value.Null.NULL);
  }

  /** Its own default, or else that of its domain. */
  public Optional<String> effectiveDefault() {
    return defaultText.or(() -> type.domain().flatMap(Domain::defaultText));
  }

  public boolean isIdentity() {
    return identity == Identity.BY_DEFAULT || identity == Identity.ALWAYS;
  }

  public boolean isGenerated() {
    return identity == Identity.STORED;
  }

  public boolean isGeneratedAlways() {
    return identity == Identity.ALWAYS;
  }

  public SqlColumn withName(String other) {
    return new SqlColumn(other, type, number, isNotNull, defaultText, identity, field, missing);
  }

  public SqlColumn withType(Type other) {
    return new SqlColumn(name, other, number, isNotNull, defaultText, identity, field, missing);
  }

  public SqlColumn withNotNull(boolean other) {
    return new SqlColumn(name, type, number, other, defaultText, identity, field, missing);
  }

  public SqlColumn withDefault(Optional<String> text) {
    return new SqlColumn(name, type, number, isNotNull, text, identity, field, missing);
  }

  public SqlColumn withIdentity(Identity other) {
    return new SqlColumn(name, type, number, isNotNull, defaultText, other, field, missing);
  }

  public SqlColumn withMissing(Value other) {
    return new SqlColumn(name, type, number, isNotNull, defaultText, identity, field, other);
  }
}
