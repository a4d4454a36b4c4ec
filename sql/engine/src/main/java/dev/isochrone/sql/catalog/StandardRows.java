package dev.isochrone.sql.catalog;

import com.google.common.base.Ascii;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Domain;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;

/**
 * The rows of {@code information_schema} about schemas, relations and columns. Each method with the
 * parameter {@code rows} fills the view of its name. {@code Visible} has the objects that the
 * session may see.
 */
final class StandardRows {
  private static final int STRING_BYTES_MAX = 1 << 30;
  private static final int FRACTION_DIGITS = 6;

  /** What PostgreSQL adds to the modifiers of strings and numerics. */
  private static final int MODIFIER_OFFSET = 4;

  private StandardRows() {}

  static void schemata(Visible visible, Rows rows) {
    Schema schema = visible.schema();
    for (String name : visible.namespaces().keySet()) {
      if (schema.namespace(name).stream()
          .allMatch(own -> visible.shows(actor -> actor.hasAnyRight(Guarded.of(schema, own))))) {
        rows.add().set("schema_name", name);
      }
    }
  }

  static void tables(Visible visible, Rows rows) {
    for (RelationEntry entry : visible.entries()) {
      if (entry.isTableOrView()) {
        rows.add()
            .set("table_schema", entry.schema())
            .set("table_name", entry.name())
            .set(
                "table_type",
                entry.isTemporary() ? "LOCAL TEMPORARY" : (entry.isTable() ? "BASE TABLE" : "VIEW"))
            .set("is_insertable_into", entry.as(Table.class).isPresent());
      }
    }
  }

  static void views(Visible visible, Rows rows) {
    for (View view : visible.relations(View.class)) {
      rows.add()
          .set("table_schema", view.schema())
          .set("table_name", view.name())
          .set("view_definition", DefinitionTexts.view(view))
          .set("is_updatable", false)
          .set("is_insertable_into", false);
    }
  }

  static void sequences(Visible visible, Rows rows) {
    for (Sequence sequence : visible.relations(Sequence.class)) {
      if (!RelationRows.isIdentity(visible, sequence)) {
        SequenceDefinition definition = sequence.definition();
        Rows.Row row =
            rows.add()
                .set("sequence_schema", sequence.schema())
                .set("sequence_name", sequence.name())
                .set("data_type", definition.type().toString())
                .set("start_value", definition.start())
                .set("minimum_value", definition.min())
                .set("maximum_value", definition.max())
                .set("increment", definition.increment())
                .set("cycle_option", definition.isCycle());
        setLimits(row, definition.type());
      }
    }
  }

  static void columns(Visible visible, Rows rows) {
    for (RelationEntry entry : visible.entries()) {
      if (entry.isTableOrView()) {
        entry.columns().stream()
            .filter(
                column -> entry.relation().stream().allMatch(own -> shows(visible, own, column)))
            .forEach(column -> setColumn(visible, rows.add(), entry, column));
      }
    }
  }

  private static boolean shows(Visible visible, Relation relation, SqlColumn column) {
    return visible.shows(actor -> {
      Guarded table = Guarded.of(visible.schema(), relation);
      return actor.owns(table)
          || Privilege.OF_COLUMNS.stream()
              .anyMatch(each -> actor.permits(table, column.number(), each));
    });
  }

  private static void setColumn(
      Visible visible, Rows.Row row, RelationEntry entry, SqlColumn column) {
    Type type = column.type();
    boolean isIdentity = column.isIdentity();
    row.set("table_schema", entry.schema())
        .set("table_name", entry.name())
        .set("column_name", column.name())
        .set("ordinal_position", column.number())
        .set("dtd_identifier", column.number())
        .set("collation_schema", column.type().collation().map(Collation::schema))
        .set("collation_name", column.type().collation().map(Collation::name))
        .set("is_generated", column.isGenerated() ? "ALWAYS" : "NEVER")
        .set(
            column.isGenerated() ? "generation_expression" : "column_default",
            RelationRows.defaultOf(column).map(new ObjectNames(visible)::respell))
        .set(
            "is_nullable", !column.isNotNull() && type.domain().filter(Domain::isNotNull).isEmpty())
        .set("is_updatable", entry.as(Table.class).isPresent())
        .set("is_identity", isIdentity)
        .set("identity_cycle", false);
    setType(visible, row, "udt", type.domain().map(Domain::base).orElse(type));
    type.domain()
        .ifPresent(domain ->
            row.set("domain_catalog", visible.schema().database().name())
                .set("domain_schema", visible.schemaOf(type))
                .set("domain_name", domain.name()));
    if (isIdentity) {
      row.set("identity_generation", column.isGeneratedAlways() ? "ALWAYS" : "BY DEFAULT");
      entry
          .as(Table.class)
          .flatMap(table -> visible.sequence(table, column))
          .map(Sequence::definition)
          .ifPresent(sequence ->
              row.set("identity_start", sequence.start())
                  .set("identity_increment", sequence.increment())
                  .set("identity_minimum", sequence.min())
                  .set("identity_maximum", sequence.max())
                  .set("identity_cycle", sequence.isCycle()));
    }
  }

  /** The fields of composite types, whose {@code relkind} is {@code c}. */
  static void attributes(Visible visible, Rows rows) {
    for (RelationEntry entry : visible.entries()) {
      for (SqlColumn column : entry.kind() == 'c' ? entry.columns() : List.<SqlColumn>of()) {
        Rows.Row row =
            rows.add()
                .set("udt_schema", entry.schema())
                .set("udt_name", entry.name())
                .set("attribute_name", column.name())
                .set("ordinal_position", column.number())
                .set("dtd_identifier", column.number())
                .set("collation_schema", column.type().collation().map(Collation::schema))
                .set("collation_name", column.type().collation().map(Collation::name))
                .set("is_nullable", true)
                .set("is_derived_reference_attribute", false);
        setType(visible, row, "attribute_udt", column.type());
      }
    }
  }

  /** Describes a type. The columns for its schema and name begin with the prefix. */
  static void setType(Visible visible, Rows.Row row, String prefix, Type type) {
    setTypeName(visible, row, prefix, type);
    setLimits(row, type);
  }

  static void setTypeName(Visible visible, Rows.Row row, String prefix, Type type) {
    String schema = visible.schemaOf(type);
    row.set(
            "data_type",
            type.element().isPresent()
                ? "ARRAY"
                : schema.equals(Visible.CATALOG) ? type : "USER-DEFINED")
        .set(prefix + "_schema", schema)
        .set(prefix + "_name", TypeRows.name(type));
  }

  /** Sets the lengths and precisions that apply to the type. */
  private static void setLimits(Rows.Row row, Type type) {
    Optional<Integer> modifier = Optional.of(type.modifier()).filter(value -> value >= 0);
    Optional<Integer> size = modifier.map(value -> value - MODIFIER_OFFSET);
    switch (type.name()) {
      case "text", "varchar", "bpchar" ->
          row.set("character_maximum_length", size)
              .set(
                  "character_octet_length",
                  size.map(length -> 4 * length).orElse(STRING_BYTES_MAX));
      case "int2", "int4", "int8" ->
          row.set("numeric_precision", type.length() * Byte.SIZE)
              .set("numeric_precision_radix", 2)
              .set("numeric_scale", 0);
      case "float4", "float8" ->
          row.set("numeric_precision", type.is(Types.FLOAT4) ? 24 : 53)
              .set("numeric_precision_radix", 2);
      case "numeric" ->
          row.set("numeric_precision", size.map(bits -> bits >> 16))
              .set("numeric_precision_radix", 10)
              .set("numeric_scale", size.map(bits -> bits & 0xFFFF));
      case "bit", "varbit" -> row.set("character_maximum_length", modifier);
      case "date" -> row.set("datetime_precision", 0);
      case "time", "timestamp", "timestamptz" ->
          row.set("datetime_precision", modifier.orElse(FRACTION_DIGITS));
      case "interval" -> {
        String[] words = Ascii.toUpperCase(type.displayName()).split(" ", 2);
        row.set("datetime_precision", Math.min(type.modifier() & 0xFFFF, FRACTION_DIGITS))
            .set("interval_type", words.length == 2 ? words[1] : Optional.empty());
      }
      default -> {}
    }
  }
}
