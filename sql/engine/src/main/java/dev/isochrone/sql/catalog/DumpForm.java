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
 * How the catalog differs while pg_dump reads it, so that pg_dump writes one script for both
 * PostgreSQL and Isochrone.
 *
 * <ul>
 *   <li>PostgreSQL refuses unknown options, so placements move from {@code reloptions} into {@link
 *       PlacementComment}s. Such a comment follows the primary key. A table without a primary key
 *       gets a dummy check, the <b>carrier</b>, for it.
 *   <li>The hidden home column appears, so that pg_dump copies it.
 *   <li>A primary key is listed as a check, which pg_dump prints <b>inline</b> in {@code CREATE
 *       TABLE}. So a restore need not rewrite the table to add its key.
 * </ul>
 */
record DumpForm(Visible visible) {
  /** A made-up table whose possible homes are all regions. It serves to count the regions. */
  private static final TableSpec ANYWHERE =
      EntryCodec.newSpec(
          Integer.MAX_VALUE,
          TableName.parse("anywhere"),
          new TableSpec.Placement(
              TableLocality.REGIONAL_BY_ROW,
              new HomeRule.ByRegionColumn("home"),
              Partitioning.HASH),
          TableAttributes.DEFAULT);

  /** Whether the session is pg_dump. */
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
   * Returns the result of {@code current_schemas}, which becomes the search path of a restore. For
   * a dump, it adds the schemas of the objects that our texts don't qualify: the operators of
   * extensions, and users' functions that share a built-in name. Without the operators of {@code
   * citext}, for example, PostgreSQL would compare its values with regard to case.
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

  /** Whether the catalog lists the table's hidden home column. */
  boolean showsHome(Table table) {
    return table.isByRow() && hasPlacement();
  }

  /**
   * Returns the columns that the catalog lists. A home column that only the dump shows takes nulls,
   * because the application's inserts omit it.
   */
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

  /**
   * Whether the table has a placement comment, but no primary key to put it after. A dummy check
   * with the table's own OID then carries the comment.
   */
  boolean needsCarrier(Table table) {
    return table.materialization().isEmpty()
        && table.allIndexes().stream().noneMatch(this::isInline)
        && !commentOf(table).isEmpty();
  }

  /**
   * The number of checks that only a dump shows for this table: its carrier or its inline primary
   * key.
   */
  int addedChecks(Table table) {
    return (needsCarrier(table) || table.allIndexes().stream().anyMatch(this::isInline)) ? 1 : 0;
  }

  /**
   * Returns the comment with a table's placement, or an empty text. The option {@code home_of},
   * which gives rows the home of their parent row, is left to the comment of its foreign key.
   */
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

  /**
   * Returns the comment with {@code home_of} for a foreign key that gives homes, or an empty text.
   * Until a restore adds this key, the rows keep the homes that the dump names.
   */
  String commentOf(Reference reference) {
    return (hasPlacement() && reference.givesHome() && reference.key().isValid())
        ? print(
            PlacementOptions.ofLocality(
                reference.child(), reference.child().locality().orElseThrow()))
        : "";
  }

  /**
   * Returns a relation's text of {@code COMMENT ON}. In a dump, a sequence that no column owns
   * appends its placement.
   */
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

  /**
   * Prints options as a comment. A cluster with one region leaves out the options that name a
   * region, so that its dumps fit any cluster.
   */
  private String print(List<String> options) {
    boolean namesRegions = visible.context().store().possibleHomes(ANYWHERE).size() > 1;
    return PlacementComment.print(
        options.stream()
            .filter(option ->
                namesRegions || !(option.startsWith("home=") || option.startsWith("arbiter=")))
            .toList());
  }
}
