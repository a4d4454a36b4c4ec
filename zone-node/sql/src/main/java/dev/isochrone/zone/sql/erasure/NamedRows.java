package dev.isochrone.zone.sql.erasure;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows with which an erasure begins. In a table with a locality, a row's stored key begins with
 * its home, and the row can move to another home. So rows are named by their {@link #identity}, the
 * stored key without the home.
 *
 * @param prefix of their identities; empty if they must be searched for in the whole table
 * @param filter whether a row is one of them; reads only the stored key and the primary key
 */
public record NamedRows(Table table, Optional<Key> prefix, Predicate<@Nullable Object[]> filter) {
  /**
   * The rows with a prefix of the stored key. With a locality, the home in that prefix is only
   * checked: the rest matches in each home of this residency domain.
   */
  public static NamedRows ofPrefix(Table table, Key stored) {
    if (table.locality().isPresent() && stored.parts().size() == 1) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "the prefix names only a home of \"%s\"; add the key of the rows", table.name());
    } else if (table.locality().isPresent() && !table.homes().contains(HomeKeys.homeOf(stored))) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "in this residency domain, \"%s\" has only the homes %s; erase the rows in a region of their domain",
          table.name(), table.homes());
    }
    Key prefix = identity(table, stored);
    return new NamedRows(
        table,
        Optional.of(prefix),
        row -> identity(table, RowCodec.keyOf(row)).prefix(prefix.parts().size()).equals(prefix));
  }

  /** The rows with these first values of the primary key. */
  public static NamedRows ofPrimaryKey(Table table, Key values) {
    List<Integer> columns = table.primaryKeyColumns().subList(0, values.parts().size());
    // The values are a prefix of the stored key only if their columns lead it, after the home.
    boolean isStored =
        Collections.indexOfSubList(table.codec().keyColumns(), columns)
            == (table.locality().isPresent() ? 1 : 0);
    return new NamedRows(
        table,
        Optional.of(values).filter(any -> isStored),
        row ->
            values
                .parts()
                .equals(
                    columns.stream()
                        .flatMap(at ->
                            Stream.ofNullable(row[at])
                                .map(value ->
                                    KeyValues.encode(table.columns().get(at).type(), value)))
                        .toList()));
  }

  /** The part of a stored key that a row keeps when it moves. */
  public static Key identity(Table table, Key stored) {
    return table.locality().isPresent() ? HomeKeys.withoutHome(stored) : stored;
  }

  /** The keys under which rows with these identities can be stored. */
  static List<Key> storedKeys(Table table, Collection<Key> rows) {
    return rows.stream().flatMap(row -> HomeKeys.underEach(table.homes(), row).stream()).toList();
  }

  List<ScanRange> ranges(List<String> homes) {
    return prefix
        .map(key -> Lists.transform(HomeKeys.underEach(homes, key), ScanRange::of))
        .orElseGet(() -> TableReader.homeRanges(table, homes));
  }

  /** Reads the named rows that exist. */
  public Iterator<@Nullable Object[]> find(Context context) {
    List<ScanRange> ranges = ranges(table.homesScannedBy(context.store().region()));
    return Iterators.filter(
        new TableReader(context.transaction(), context).scan(table, ranges, Guard.NONE),
        filter::test);
  }
}
