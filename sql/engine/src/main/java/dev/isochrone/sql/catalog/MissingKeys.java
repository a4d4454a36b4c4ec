package dev.isochrone.sql.catalog;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.activity.ObservedStatement;
import dev.isochrone.sql.advice.Choice;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Guesses foreign keys that a schema lacks, from the columns by which statements search or join.
 * For example, a join on {@code orders.customer_id = customers.id} suggests a key from {@code
 * orders} to {@code customers}. The advice on localities uses these guesses: with such a key, it
 * can propose {@code home_of}, which gives each order the home of its customer.
 *
 * <p>A statement's {@link Footprint} has a read for each mention of a table. In it, columns that
 * must be equal have the same <b>group</b> number. The group {@code GIVEN} has the columns that are
 * compared with a constant or parameter, which is no join.
 */
final class MissingKeys {
  /** A column's name such as {@code repo_id}. The first group is the start of a table's name. */
  private static final Pattern REFERENCE = Pattern.compile("(?i)(.{3,}?)_?id");

  private record Column(int table, int number) {}

  private final Map<Integer, Table> tables;

  /**
   * For each column by which a statement searches, the OIDs of the tables to whose primary keys it
   * is joined.
   */
  private final Map<Column, Set<Integer>> searched = new LinkedHashMap<>();

  private MissingKeys(Map<Integer, Table> tables) {
    this.tables = tables;
  }

  /**
   * Returns the choices of {@code home_of} that the missing keys would allow, by the OIDs of the
   * children.
   */
  static Multimap<Integer, Choice> find(
      Map<Integer, Table> tables, List<ObservedStatement> statements) {
    MissingKeys keys = new MissingKeys(tables);
    statements.forEach(each -> keys.add(each.footprint().reads()));
    Multimap<Integer, Choice> found = LinkedHashMultimap.create();
    keys.searched.forEach((column, joined) ->
        keys.parentOf(column, joined)
            .ifPresent(
                parent -> found.put(column.table(), Choice.homeOf(column.number(), parent.oid()))));
    return found;
  }

  private void add(List<Footprint.Read> reads) {
    for (Footprint.Read read : reads) {
      new TreeMap<>(read.groups())
          .forEach((number, group) -> {
            Set<Integer> joined =
                searched.computeIfAbsent(new Column(read.table(), number), any -> new TreeSet<>());
            reads.stream()
                .filter(other -> group != Footprint.GIVEN && group.equals(groupOfKey(other)))
                .forEach(other -> joined.add(other.table()));
          });
    }
  }

  /** Returns the group of the table's primary key in this read; null if it has none. */
  private @Nullable Integer groupOfKey(Footprint.Read read) {
    return Optional.ofNullable(tables.get(read.table()))
        .flatMap(MissingKeys::idOf)
        .map(id -> read.groups().get(id.number()))
        .orElse(null);
  }

  /**
   * Guesses the table to which a column refers. A join decides, or else the name: {@code repo_id}
   * refers to {@code repository}. Of several tables, the one with the shortest name wins. Empty if
   * the column is the primary key, or is in a foreign key already.
   */
  private Optional<Table> parentOf(Column source, Set<Integer> joined) {
    Table child = tables.get(source.table());
    SqlColumn column =
        child == null ? null : child.definition().column(source.number()).orElse(null);
    if (child == null
        || column == null
        || idOf(child).equals(Optional.of(column))
        || child.parts(Part.ForeignKey.class).stream()
            .anyMatch(key -> key.columns().contains(source.number()))) {
      return Optional.empty();
    }
    Matcher name = REFERENCE.matcher(column.name());
    Predicate<Table> isParent =
        (joined.isEmpty() && name.matches())
            ? table -> isNamed(table, name.group(1))
            : table -> joined.contains(table.oid());
    return tables.values().stream()
        .filter(isParent)
        .filter(table ->
            idOf(table).filter(id -> Reference.canCompare(column.type(), id.type())).isPresent())
        .min(Comparator.comparingInt(table -> table.name().length()))
        .filter(table -> table.oid() != child.oid());
  }

  /**
   * Whether a table's name begins with {@code start}, and has no further word. A final y is
   * ignored, so that {@code company} matches {@code companies}.
   */
  private static boolean isNamed(Table table, String start) {
    return table.name().matches("(?i)" + Pattern.quote(start.replaceFirst("y$", "")) + "[a-z]*");
  }

  /** The only column of the primary key. */
  private static Optional<SqlColumn> idOf(Table table) {
    return table
        .definition()
        .primaryKey()
        .filter(key -> key.columns().size() == 1)
        .flatMap(key -> table.definition().column(key.columns().get(0)));
  }
}
