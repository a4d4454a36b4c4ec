package dev.isochrone.sql.schema;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoredTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Adds, reads and replaces the home in stored keys. A table with a {@link Locality} stores each row
 * under the name of a home, as the first component of its key: the row 7 in eu-west has the key
 * {@code ("eu-west", 7)}.
 *
 * <p>A global table stores each row under every home. This class calls these rows <b>replicas</b>;
 * they are unrelated to the replicas of a partition.
 */
public final class HomeKeys {
  private HomeKeys() {}

  public static String homeOf(Key stored) {
    return ((KeyPart.Text) stored.parts().get(0)).value();
  }

  public static String homeOf(@Nullable Object[] row) {
    return homeOf(RowCodec.keyOf(row));
  }

  /**
   * Finds the home that belongs to a region. That is the home with the region's name, unless the
   * table maps homes to other regions, as it can after a restore.
   */
  public static Optional<String> ofRegion(TableSpec table, List<String> homes, String region) {
    Map<String, Region> mapped =
        table.placement().rule() instanceof HomeRule.ByValue rule ? rule.regions() : Map.of();
    for (String home : homes) {
      Region successor = mapped.get(home);
      if (region.equals(successor == null ? home : successor.name())) {
        return Optional.of(home);
      }
    }
    return Optional.empty();
  }

  /** The homes of a stored table's locality, if it has one. */
  public static List<String> homesOf(TableSpec spec) {
    return Schema.of(new StoredTables(0, List.of(spec)))
        .table(spec.name())
        .map(Table::homes)
        .orElse(List.of());
  }

  public static Key under(String home, Key key) {
    List<KeyPart> parts = new ArrayList<>(key.parts().size() + 1);
    parts.add(new KeyPart.Text(home));
    parts.addAll(key.parts());
    return new Key(parts);
  }

  /** The stored keys in some of the {@link Table#homes}; without a locality, the key itself. */
  public static List<Key> underEach(List<String> homes, Key key) {
    return homes.isEmpty() ? List.of(key) : homes.stream().map(home -> under(home, key)).toList();
  }

  public static ScanRange under(String home, ScanRange range) {
    return new ScanRange(
        range.prefix().map(key -> under(home, key)).or(() -> Optional.of(Key.of(home))),
        range.from().map(key -> under(home, key)),
        range.to().map(key -> under(home, key)));
  }

  public static Key withoutHome(Key stored) {
    return new Key(stored.parts().subList(1, stored.parts().size()));
  }

  public static Key withHome(Key stored, String home) {
    return stored.with(0, new KeyPart.Text(home));
  }

  /**
   * A copy of a row for another home. A row has its home twice: in a column, and in its stored key,
   * which is the last element of the array.
   */
  public static @Nullable Object[] withHome(Table table, @Nullable Object[] row, String home) {
    @Nullable Object[] copy = row.clone();
    copy[table.homePosition()] = home;
    copy[copy.length - 1] = withHome(RowCodec.keyOf(row), home);
    return copy;
  }

  /**
   * Reads rows by keys from another moment, when the rows may have moved since. It tries each key
   * as it is, and then under the table's other homes.
   */
  public static <T> List<Optional<T>> findInAnyHome(
      Table table, List<Key> keys, Function<List<Key>, List<Optional<T>>> get) {
    return findInHomes(table.homes(), keys, get);
  }

  /** Like {@code findInAnyHome}, for rows that can have moved only to these homes. */
  public static <T> List<Optional<T>> findInHomes(
      List<String> homes, List<Key> keys, Function<List<Key>, List<Optional<T>>> get) {
    if (homes.isEmpty()) {
      return get.apply(keys);
    }
    List<Optional<T>> rows = new ArrayList<>(get.apply(keys));
    for (String home : homes) {
      List<Integer> absent =
          IntStream.range(0, keys.size())
              .filter(i -> rows.get(i).isEmpty() && !homeOf(keys.get(i)).equals(home))
              .boxed()
              .toList();
      List<Optional<T>> found =
          get.apply(absent.stream().map(i -> withHome(keys.get(i), home)).toList());
      for (int i = 0; i < absent.size(); i++) {
        rows.set(absent.get(i), found.get(i));
      }
    }
    return rows;
  }

  /** Whether a stored row is the one that stands for all its replicas. */
  public static boolean isFirstReplica(Table table, Key stored) {
    return !table.isGlobal() || homeOf(stored).equals(table.homes().get(0));
  }

  /** The keys under which a row is stored: one for each home of a global table, or else its own. */
  public static List<Key> replicas(Table table, Key stored) {
    return table.isGlobal()
        ? table.homes().stream().map(home -> withHome(stored, home)).toList()
        : List.of(stored);
  }

  public static List<Key> replicas(Table table, List<Key> stored) {
    return table.isGlobal()
        ? stored.stream().flatMap(key -> replicas(table, key).stream()).toList()
        : stored;
  }
}
