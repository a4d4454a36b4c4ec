package dev.isochrone.sql.schema;

import com.google.common.collect.Lists;
import dev.isochrone.sql.type.Domain;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A composite type or a domain of SQL ({@code CREATE DOMAIN}).
 *
 * @param shape the attributes, stored like the columns of a table. A domain has one column, and its
 *     {@code CHECK} constraints are the shape's {@code parts}
 */
public record TypeDefinition(boolean isDomain, TableDefinition shape)
    implements ObjectDefinition.Body {
  /** How deeply types may be defined by other types. */
  public static final int DEPTH_MAX = 32;

  /** The only column of a domain. */
  public SqlColumn value() {
    return shape.columns().get(0);
  }

  public List<Part.Check> checks() {
    return Lists.transform(shape.parts(), part -> (Part.Check) part);
  }

  /**
   * The type that an object defines: an enum, a domain, a composite type, or the row type of a
   * table or view. A row type needs an id of the object's own. So there is none for a table without
   * a stored definition (id 0), or for a copy that a restore has stored under another name, which
   * has the id of its original. A row type leaves out the hidden home column.
   */
  static Optional<Type> typeOf(SqlObject object) {
    ObjectDefinition definition = object.definition();
    if (definition.body() instanceof ObjectDefinition.Labels labels) {
      return Optional.of(
          Types.enumeration(object.oid(), object.oid() + 1, object.name(), labels.labels()));
    } else if (definition.body() instanceof TypeDefinition type && type.isDomain) {
      return Optional.of(type.domainOf(object).type());
    } else if (object.id() == 0
        || object.isCopy()
        || (definition.shape().isEmpty()
            && !(definition.body() instanceof ObjectDefinition.Query))) {
      return Optional.empty();
    }
    int hidden = definition.locality().filter(Locality::isHidden).map(Locality::column).orElse(0);
    List<Type.Field> fields =
        definition.columns().stream()
            .filter(column -> column.number() != hidden)
            .map(column -> new Type.Field(column.name(), column.type()))
            .toList();
    return Optional.of(Types.composite(object.oid(), object.name(), fields));
  }

  /**
   * Whether this domain accepts all values of another version of itself: it has no further
   * constraint.
   */
  boolean allowsValuesOf(TypeDefinition other) {
    return (!value().isNotNull() || other.value().isNotNull())
        && checks().stream().filter(Part::isValid).allMatch(other.checks()::contains);
  }

  private Domain domainOf(SqlObject object) {
    SortedMap<String, String> texts = new TreeMap<>();
    checks().forEach(check -> texts.put(check.name(), check.text()));
    return new Domain(
        object.oid(),
        object.name(),
        value().type(),
        value().isNotNull(),
        value().defaultText(),
        texts);
  }
}
