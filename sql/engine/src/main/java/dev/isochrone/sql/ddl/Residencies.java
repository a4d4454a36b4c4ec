package dev.isochrone.sql.ddl;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.graph.SuccessorsFunction;
import com.google.common.graph.Traverser;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.workspace.DomainLog;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives existing tables a residency, and keeps their indexes and foreign keys within it.
 *
 * <p>A <b>residency</b> names the residency domains that a table's rows must not leave. With
 * <b>residency by home</b>, each row stays in the domain of its own home. If there are several
 * domains, no node can then read all rows: {@code Border.divides} is true for such a table, and SQL
 * sees only the rows inside its node's domain.
 */
final class Residencies {
  private Residencies() {}

  static boolean isSetBy(Option option) {
    return option.name().equals("residency");
  }

  /**
   * The last part of {@code ALTER TABLE ... SET (...)}, after the other options have placed the
   * table. It applies the option {@code residency} if there is one. In any case it checks that the
   * foreign keys to the table still keep values within their domains.
   */
  static void apply(Editor editor, Table table, List<Option> all) {
    List<Option> own = all.stream().filter(Residencies::isSetBy).toList();
    if (!own.isEmpty()) {
      DomainLog.checkIsOn(editor.context().store());
      set(editor, table, TableOptions.ofTable(own, editor.context()));
    }
    editor.view().schema().referencesTo(table).forEach(Residencies::check);
  }

  /**
   * Gives a residency to a table and to all that are related to it, and rewrites those whose
   * placement changes.
   */
  private static void set(Editor editor, Table named, TableOptions options) {
    Edit before = editor.view();
    List<Table> tables =
        related(before.schema(), before.current(named)).stream()
            .filter(table -> !options.placementOf(table).equals(table.spec().placement()))
            .toList();
    tables.forEach(table -> checkChange(before, table, options.placementOf(table)));
    for (Table table : tables) {
      editor.run(edit -> plan(edit, edit.current(table), options));
      SequenceHomes.follow(editor, table, before.schema(), /* isPlaced= */ true);
    }
    tables.forEach(table -> checkRelations(editor, table));
    tables.forEach(table -> SurviveOption.checkKept(editor.view(), table));
  }

  /**
   * Returns the table and all that foreign keys connect with it, directly or not. Global parents
   * are left out.
   */
  private static List<Table> related(Schema schema, Table first) {
    SuccessorsFunction<Table> neighbours =
        table ->
            Stream.concat(
                    schema.referencesTo(table).stream().map(Reference::child),
                    schema.referencesFrom(table).stream()
                        .map(Reference::parent)
                        .filter(parent -> !parent.isGlobal()))
                .toList();
    return ImmutableList.copyOf(Traverser.forGraph(neighbours).breadthFirst(first));
  }

  /**
   * Refuses a placement that the table can't get. The new residency must keep all present domains.
   * Residency by home needs a table whose rows have different homes. It also needs that this
   * transaction has not written the table: a node of each other domain rewrites that domain's rows,
   * and would not know the changes.
   */
  private static void checkChange(Edit view, Table table, Placement next) {
    Edit.checkTransactional(table.spec());
    checkNotMapped(table);
    checkKnown(view, table, next);
    if (!next.domains().containsAll(table.spec().placement().domains())) {
      throw SqlState.INSUFFICIENT_PRIVILEGE
          .error(
              "the rows of \"%s\" must stay in %s",
              table.name(), table.spec().placement().domains())
          .withHint(
              "Keep these domains in the list. To change their regions, use 'isochrone residency alter'.");
    } else if (next.isResidentByHome()
        && (table.isGlobal() || next.rule() instanceof HomeRule.Pinned)) {
      throw SqlState.INVALID_TABLE_DEFINITION
          .error("residency by home needs homes by row, which \"%s\" lacks", table.name())
          .withHint(
              "Give it locality = 'by-row' or home_of first. If it is a parent that all domains share, make it global.");
    } else if (next.isResidentByHome()
        && view.editor().context().workspace().domainLog().isWritten(table)) {
      throw SqlException.notSupported(
              "residency by home for \"%s\" in a transaction that has changed its rows"
                  .formatted(table.name()))
          .withHint("Commit first.");
    }
  }

  /**
   * Refuses a table whose homes a restore has mapped to regions with other names. A table with
   * homes by row normally maps each value of its home column to the region of that name. After such
   * a restore, 'eu-west' may map to eu-central instead. A residency gives the table new homes,
   * which have the present names of the regions.
   */
  private static void checkNotMapped(Table table) {
    if (table.isByRow()
        && table.spec().placement().rule() instanceof HomeRule.ByValue rule
        && !table.homes().stream()
            .allMatch(home -> new Region(home).equals(rule.regions().get(home)))) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error("the homes of \"%s\" have their names from before a restore", table.name())
          .withHint(
              "Run ALTER TABLE ... SET (home = ...) on its children and on it. Then set their localities again.");
    }
  }

  static void checkKnown(Edit edit, Table table, Placement placement) {
    for (DomainName domain : placement.domains()) {
      if (regionsOf(edit, table, domain).isEmpty()) {
        throw SqlState.INVALID_PARAMETER_VALUE
            .error("residency domain \"%s\" does not exist", domain)
            .withHint("Create it with 'isochrone residency create'.");
      }
    }
  }

  /**
   * Returns the regions of a domain, by asking for the possible homes of a made-up table with that
   * residency. Empty if the domain does not exist.
   */
  private static SortedSet<Region> regionsOf(Edit edit, Table table, DomainName domain) {
    Placement anywhere =
        new Placement(
            TableLocality.REGIONAL_BY_ROW, new HomeRule.ByRegionColumn("home"), Partitioning.HASH);
    return edit.store()
        .possibleHomes(
            EntryCodec.newSpec(
                Integer.MAX_VALUE,
                table.spec().name(),
                anywhere.withResidency(domain),
                TableAttributes.DEFAULT));
  }

  /** Plans the rewrite that gives a table its residency, and tells the user what changes. */
  private static void plan(Edit edit, Table table, TableOptions options) {
    Placement next = options.placementOf(table);
    List<String> homes =
        next.domains().stream()
            .flatMap(domain -> regionsOf(edit, table, domain).stream())
            .map(Region::name)
            .distinct()
            .sorted()
            .toList();
    Rewrite.planKey(
        edit,
        table,
        table.definition().withLocality(table.locality().map(own -> own.withHomes(homes))),
        next,
        table.spec().partitionKeyColumns());
    if (table.spec().placement().domains().isEmpty()) {
      edit.notice(
          "\"%s\" gets the residency, which ends its history and feeds; back up each domain anew, and delete the older backups"
              .formatted(table.name()));
    }
    List<String> unique =
        table.indexes().stream().filter(Index::isUnique).map(Index::name).toList();
    if (next.domains().size() > 1 && !unique.isEmpty()) {
      edit.notice(
          "the values of %s are unique only within each domain"
              .formatted(String.join(", ", unique)));
    }
  }

  /**
   * Filters the rows that a rewrite reads, leaving those that this node must write. When a table
   * gets residency by home, each domain reads all rows, and keeps its own. Nothing is filtered for
   * a global or temporary table, or if the domains stay the same.
   */
  static Iterator<@Nullable Object[]> share(
      Table before, Table after, Iterator<@Nullable Object[]> rows) {
    if (after.isGlobal()
        || Temporary.has(after.spec())
        || before.spec().placement().domains().equals(after.spec().placement().domains())) {
      return rows;
    }
    return Iterators.filter(
        rows,
        row -> {
          Border.Side side = after.border().sideOf(after.spec(), RowCodec.keyOf(row));
          if (side == Border.Side.NO_DOMAIN) {
            throw SqlState.CHECK_VIOLATION
                .error(
                    "rows of \"%s\" have their home outside %s",
                    after.name(), after.spec().placement().domains())
                .withHint("Give them a home inside first.");
          }
          // A row of another domain is dropped only if that domain has read it too. That is so if
          // the table had no residency before, and is divided now. Otherwise no other domain has
          // read this row. So it is kept, and the upload refuses it if it is outside.
          return side == Border.Side.INSIDE
              || !Border.divides(after.spec())
              || !before.spec().placement().domains().isEmpty();
        });
  }

  /**
   * Checks the foreign keys and views of a table that has got a residency. Each child must find its
   * parent in its own domain, and no materialized view may keep rows outside.
   */
  private static void checkRelations(Editor editor, Table converted) {
    Schema schema = editor.view().schema();
    Table table = editor.view().current(converted);
    schema.referencesTo(table).forEach(Residencies::check);
    for (Reference reference : schema.referencesFrom(table)) {
      check(reference);
      // A parent in several domains may now be out of a child's reach, so validate the key again.
      // That is not needed for a key that is not valid anyway, or for the key of the `home_of`
      // column, which gives each child the home of its parent.
      if (Border.divides(reference.parent().spec())
          && reference.key().isValid()
          && !reference.givesHome()) {
        DomainTasks.validate(editor, new Validation(table, reference.key(), Optional.empty()));
      }
    }
    schema.tables().stream()
        .filter(view ->
            view.materialization().isPresent()
                && view.spec().attributes().links().parents().contains(table.spec().name()))
        .findAny()
        .ifPresent(view -> {
          throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
              .error("materialized view \"%s\" has rows of \"%s\"", view.name(), table.name())
              .withHint("Drop the view, and create it again afterwards, with a residency.");
        });
  }

  static void check(Reference reference) {
    if (!reference.keepsResidency()) {
      throw SqlState.INSUFFICIENT_PRIVILEGE
          .error(
              "foreign key \"%s\" would take values out of their residency domain",
              reference.key().name())
          .withHint(
              "Give both tables the same residency, or give the parent locality = 'global' and no residency.");
    } else if (reference.parent().isGlobal()
        && Border.divides(reference.child().spec())
        && !reference.parent().spec().attributes().ttl().isNone()) {
      throw SqlException.notSupported(
              "a ttl on a global table with children in several residency domains")
          .withHint(
              "Each deletion makes the writers of the children wait, so run DELETE at a time that suits you.");
    }
  }

  /**
   * Returns the placement of an index that lacks the home column, for a table with residency by
   * home. The entries can't follow the homes of their rows, so each domain keeps its entries in one
   * region: this node's region in its own domain, and otherwise the domain's first region.
   */
  static Placement ofIndex(Edit edit, Table table, Part.Indexed index) {
    Placement rows = table.spec().placement();
    DomainLog.checkIsOn(edit.store());
    checkKnown(edit, table, rows);
    Region here = edit.store().region();
    SortedMap<String, Region> homes = new TreeMap<>();
    for (DomainName domain : rows.domains()) {
      SortedSet<Region> regions = regionsOf(edit, table, domain);
      homes.put(domain.name(), regions.contains(here) ? here : regions.first());
    }
    edit.notice(
        "index \"%s\" lacks the home column, so each residency domain keeps its own, in %s"
            .formatted(index.name(), homes.values()));
    String column =
        StoredNames.field(EntryCodec.DOMAIN_COLUMN, field -> Layouts.isFieldUsed(table, field));
    return new Placement(
            TableLocality.REGIONAL_BY_ROW, new HomeRule.ByValue(column, homes), Partitioning.HASH)
        .with(rows.copies())
        .withResidencyByHome(rows.domains());
  }
}
