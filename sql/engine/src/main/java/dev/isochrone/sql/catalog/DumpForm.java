package dev.isochrone.sql.catalog;

import com.google.common.collect.Lists;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.PlacementComment;
import dev.isochrone.sql.type.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The form of the catalog from which pg_dump writes one script for both PostgreSQL and Isochrone.
 * PostgreSQL refuses unknown options, so placements move from {@code reloptions} into {@link
 * PlacementComment}s. The hidden home column appears, so that pg_dump copies it. A primary key is
 * listed as a check, which puts it into {@code CREATE TABLE}, so a restore rewrites no table for
 * it.
 */
record DumpForm(Visible visible) {
  /** A table whose possible homes are all regions. */
  private static final TableSpec ANYWHERE =
      EntryCodec.newSpec(
          Integer.MAX_VALUE,
          TableName.parse("anywhere"),
          new TableSpec.Placement(
              TableLocality.REGIONAL_BY_ROW,
              new HomeRule.ByRegionColumn("home"),
              Partitioning.HASH),
          TableAttributes.DEFAULT);

  boolean isOn() {
    return Catalog.isDump(this::setting);
  }

  private boolean hasPlacement() {
    return isOn() && setting("isochrone.dump_placement").equals("on");
  }

  private String setting(String name) {
    return visible.context().setting(name).orElse("");
  }

  /**
   * The result of {@code current_schemas}, which becomes the search path of a restore. Our texts
   * qualify neither the operators of extensions (without citext's, PostgreSQL would compare cases),
   * nor functions that share a built-in name.
   */
  List<String> path(boolean withImplicit) {
    if (!isOn()) {
      return visible.path(withImplicit);
    }
    Stream<SqlObject> unqualified =
        Stream.concat(
            Types.OF_EXTENSIONS.stream()
                .flatMap(type -> visible.schema().objectWithOid(type.oid()).stream()),
            visible.schema().functions().stream()
                .filter(function -> Routines.isBuiltIn(function.name()))
                .map(UserFunction::object));
    return Stream.concat(visible.path(withImplicit).stream(), unqualified.map(SqlObject::schema))
        .distinct()
        .toList();
  }

  boolean showsHome(Table table) {
    return table.isByRow() && hasPlacement();
  }

  /** The home column takes nulls, because the application's inserts omit it. */
  List<SqlColumn> columnsOf(RelationEntry entry) {
    return entry
        .as(Table.class)
        .filter(this::showsHome)
        .map(table ->
            Lists.transform(
                table.columns(),
                column -> table.isHidden(column) ? column.withNotNull(false) : column))
        .orElse(entry.columns());
  }

  boolean isInline(Index index) {
    return index.kind() == Index.Kind.PRIMARY && isOn();
  }

  /** Whether a check, which has the table's own OID, must carry the comment. */
  boolean needsCarrier(Table table) {
    return table.materialization().isEmpty()
        && table.allIndexes().stream().noneMatch(this::isInline)
        && !commentOf(table).isEmpty();
  }

  int addedChecks(Table table) {
    return (needsCarrier(table) || table.allIndexes().stream().anyMatch(this::isInline)) ? 1 : 0;
  }

  String commentOf(Table table) {
    if (!hasPlacement() || table.isPartitioned()) {
      return "";
    }
    List<String> options = new ArrayList<>(PlacementOptions.of(table));
    table.locality().ifPresent(locality -> options.add("arbiter=" + locality.anchor()));
    Duration history = table.spec().attributes().history();
    if (!history.equals(TableAttributes.DEFAULT.history())) {
      options.add("history=" + history.toSeconds() + "s");
    }
    options.removeIf(option ->
        option.startsWith("home_of=")
            || (option.startsWith("partition_key=") && table.codec().hasHiddenKey()));
    return print(options);
  }

  /** Until a restore adds this key, the rows keep the homes that the dump names. */
  String commentOf(Reference reference) {
    return (hasPlacement() && reference.givesHome() && reference.key().isValid())
        ? print(
            PlacementOptions.ofLocality(
                reference.child(), reference.child().locality().orElseThrow()))
        : "";
  }

  /** The description of a relation. A sequence that follows no table adds its placement. */
  Optional<String> descriptionOf(Relation relation) {
    if (!(relation instanceof Sequence sequence)
        || sequence.definition().owner().isPresent()
        || !hasPlacement()) {
      return relation.comment();
    }
    String option =
        sequence.spec().placement().rule() instanceof HomeRule.Pinned pinned
            ? "home=" + pinned.region()
            : "locality=regional";
    return Optional.of(sequence.comment().orElse("") + print(List.of(option)))
        .filter(text -> !text.isEmpty());
  }

  /** A cluster with one region does not name it, so that its dumps fit any cluster. */
  private String print(List<String> options) {
    boolean namesRegions = visible.context().store().possibleHomes(ANYWHERE).size() > 1;
    return PlacementComment.print(
        options.stream()
            .filter(option ->
                namesRegions || !(option.startsWith("home=") || option.startsWith("arbiter=")))
            .toList());
  }
}
