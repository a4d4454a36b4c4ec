package dev.isochrone.sql.read;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Strays;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the homes that a read of a table with a {@link Locality} must ask. The <b>near</b> home is
 * the one in which this region looks first, normally its own.
 *
 * <pre>
 *   a read of                  asks
 *   a global table             the near home
 *   a unique value             the near home; then the one in the local copy; then the arbiter
 *   the children of a parent   for the parent, as a unique value; then its home
 *   anything else              all homes
 * </pre>
 *
 * <p>A table is <b>tied</b> if a valid {@code home_of} key keeps its committed rows in the homes of
 * their parents. Within a transaction, a child can still be away from its parent for a while.
 * {@link Strays} has the homes in which the transaction may have separated the two, and a search of
 * one of these homes includes the others.
 *
 * <p>The <b>prefixes</b> of a lookup are the wanted values of its index's leading columns: {@code a
 * IN (1, 2)} has two. A {@code Guard} says how a read is protected beyond the isolation level, for
 * example by a lock.
 */
public record HomeSearch(
    TableReader reader, SqlTransaction transaction, Context context, Table table) {
  private static final StoreTransaction.Options FROM_COPY =
      StoreTransaction.Options.ofOwn(ReadLevel.EVENTUAL, WriteConcern.HOME);

  /** The homes that a lookup asks if all its rows are near. */
  static List<String> firstHomes(Lookup lookup, Region here) {
    Table table = lookup.index().table();
    if (!lookup.homes().isEmpty()) {
      return lookup.homes();
    }
    return (lookup.isUnique() || parentsIn(lookup).isPresent())
        ? List.of(table.nearHome(here))
        : table.homesScannedBy(here);
  }

  /** The homes that together have each row once. Empty without a locality. */
  public List<String> all() {
    return table.homesScannedBy(context.store().region());
  }

  public String near() {
    return table.nearHome(context.store().region());
  }

  /** Gives a lookup all homes in which it can find rows, unless it has homes already. */
  public Lookup confine(Lookup lookup, Guard guard) {
    if (table.locality().isEmpty() || !lookup.homes().isEmpty()) {
      return lookup;
    }
    // Only a read without a guard uses the snapshot in which the parents are read. So a read with a
    // guard asks all homes.
    return lookup.in(
        parentsIn(lookup)
            .filter(any -> guard == Guard.NONE)
            .map(this::ofChildren)
            .orElseGet(this::all));
  }

  /**
   * The parents that a lookup names: its distinct values of the {@code home_of} column. Empty
   * unless each of its prefixes has such a value.
   */
  private static Optional<List<Object>> parentsIn(Lookup lookup) {
    OptionalInt position = lookup.index().table().parentPosition();
    int key = position.isEmpty() ? -1 : lookup.index().columns().indexOf(position.getAsInt());
    return (key >= 0
            && !lookup.index().isInverted()
            && lookup.prefixes().stream()
                .allMatch(each -> key < each.size() && !Lookup.NULL.equals(each.get(key))))
        ? Optional.of(lookup.prefixes().stream().map(prefix -> prefix.get(key)).distinct().toList())
        : Optional.empty();
  }

  /**
   * The homes of the rows that refer to these distinct parents. It looks the parents up, and
   * returns their homes. That is right only if the table is tied, and is read in the statement's
   * snapshot, in which the parents are read too. Otherwise it returns all homes. It does so too if
   * a parent is absent, because under a deferred key the children of an absent parent can be
   * anywhere.
   */
  private List<String> ofChildren(List<Object> parents) {
    return Reference.ofHomes(context.schema(), table)
        .filter(any -> transaction.snapshot().covers(table.spec()))
        .map(key ->
            reader
                .homesOf(key.parent())
                .ofRows(
                    Lookup.of(key.parentIndex(), Lists.transform(parents, List::of)),
                    /* mayBeAbsent= */ true))
        .map(this::around)
        .orElseGet(this::all);
  }

  /**
   * The homes of the rows of a unique lookup, or all if the transaction can't find them out.
   *
   * @param mayBeAbsent whether an absent row counts as being in all homes
   */
  public List<String> ofRows(Lookup lookup, boolean mayBeAbsent) {
    if (!canLocate(lookup)) {

      return all();
    }
    List<String> homes = locate(lookup);
    return (mayBeAbsent && homes.size() < lookup.prefixes().size()) ? all() : ofRelatives(homes);
  }

  /** Whether the table's committed rows are in the homes of their parents. */
  public boolean isTied() {
    return Reference.ofHomes(context.schema(), table).isPresent();
  }

  /** The homes of the table's rows whose parents or siblings are in these homes. */
  public List<String> around(List<String> homes) {
    return isTied() ? ownAmong(context.workspace().strays().around(homes)) : all();
  }

  /**
   * The homes that can have the relatives of rows in these homes: all rows to which {@link
   * Reference#ofHomes} ties them. That is all homes while the transaction has a child without a
   * parent; {@code Strays.awaited} has the missing parents.
   */
  public List<String> ofRelatives(List<String> homes) {
    Strays strays = context.workspace().strays();
    return strays.awaited().isEmpty() ? ownAmong(strays.around(homes)) : all();
  }

  private List<String> ownAmong(List<String> homes) {
    return all().stream().filter(homes::contains).toList();
  }

  /** Whether some homes have a row for each value of a unique lookup. */
  public boolean isIn(List<String> homes, Lookup lookup) {
    return canLocate(lookup) && locate(lookup.in(homes)).size() == lookup.prefixes().size();
  }

  /**
   * The home of each row of a lookup. It needs only the rows' keys, so a concurrent update of these
   * rows is no conflict.
   */
  private List<String> locate(Lookup lookup) {
    return transaction
        .statement()
        .readKeysOnly(() ->
            Streams.stream(reader.find(table, lookup, Guard.NONE)).map(HomeKeys::homeOf).toList());
  }

  /**
   * Whether the transaction can find out the homes of a lookup's rows. The table must be read in
   * the statement's snapshot, so that the homes agree with the other reads. The caller must be
   * allowed to read the table, and the index must not be newer than the snapshot.
   */
  private boolean canLocate(Lookup lookup) {
    return transaction.snapshot().covers(table.spec())
        && context.store().canRead(table.spec())
        && TableReader.canUse(lookup.index(), transaction);
  }

  /** Whether a lookup should use {@code find}, which asks the near home first. */
  boolean isLocalFirst(Lookup lookup) {
    return table.isByRow() && lookup.isUnique() && TableReader.canUse(lookup.index(), transaction);
  }

  /**
   * Runs a unique lookup in three steps, each for the values that are still missing. It asks the
   * near home, then the homes that the local copy suggests, and then the arbiters' claims. Without
   * usable claims, the last step asks all possible homes.
   *
   * <p>The last step alone would find all rows, also those that have just moved. The first two only
   * save round trips.
   */
  Iterator<@Nullable Object[]> find(Lookup lookup, Guard guard) {
    Consumer<Region> listener = context.takeHomeListener();
    var near =
        reader.find(table, Lookup.of(lookup.index(), lookup.prefixes()).in(List.of(near())), guard);
    if (lookup.prefixes().size() == 1 && near.hasNext()) {
      return near;
    }
    Search search = new Search(lookup, guard);
    search.add(near);
    if (!search.missing.isEmpty()) {
      List<String> far = inCopy(search.rest());
      // The statement is worth forwarding only if no row was near. The listener may then end it
      // here.
      search.ask(search.rest().in(search.found.isEmpty() ? report(far, listener) : far));
    }
    if (!search.missing.isEmpty()) {
      Lookup rest = search.rest();
      search.ask(
          lookup
              .index()
              .claims()
              .filter(claims -> claims.isValid() && TableReader.canUse(claims, transaction))
              .map(claims -> Lookup.of(claims, rest.prefixes()).in(all()))
              .orElseGet(() -> confine(rest, guard)));
    }
    return search.found.iterator();
  }

  /**
   * The stored keys that the row of a get probably has, lazily. Without homes by row, the one key
   * is certain.
   */
  public Iterator<Key> guessKeys(Lookup get) {
    if (!table.isByRow()) {
      return confine(get, Guard.NONE).keys().iterator();
    }
    Consumer<Region> listener = context.takeHomeListener();
    List<Supplier<List<String>>> guesses =
        List.of(() -> List.of(near()), () -> report(inCopy(get), listener));
    return Iterators.concat(
        Iterators.transform(guesses.iterator(), homes -> get.in(homes.get()).keys().iterator()));
  }

  /**
   * Returns the given homes. If there is just one, it first tells the listener its region, so that
   * the statement can be forwarded there. The listener then throws.
   */
  private List<String> report(List<String> homes, Consumer<Region> listener) {
    if (homes.size() == 1) {
      context
          .store()
          .homes(table.spec(), TableReader.homeRanges(table, homes).get(0).prefix())
          .forEach(listener);
    }
    return homes;
  }

  /**
   * The far homes under which the local copy has rows of a unique lookup. The copy may be behind,
   * so the result is only a hint, and having none is always safe. There is none if no other
   * transaction can write the table (as with a new or temporary one), this region has no copy, the
   * caller may not read the table, or the read fails.
   */
  private List<String> inCopy(Lookup lookup) {
    TableSpec spec = TableReader.spec(lookup.index());
    List<Key> keys = lookup.in(all().stream().filter(home -> !home.equals(near())).toList()).keys();
    if (keys.isEmpty()
        || transaction.table(spec).isClosed()
        || !context.store().hasCopy(spec)
        || !context.store().canRead(table.spec())) {
      return List.of();
    }
    StoreTransaction copy = context.store().begin(FROM_COPY, context::checkCancelled);
    try {
      List<Optional<Document>> rows = copy.table(spec).get(keys, Guard.NONE);
      return IntStream.range(0, keys.size())
          .filter(i -> rows.get(i).isPresent())
          .mapToObj(i -> HomeKeys.homeOf(keys.get(i)))
          .distinct()
          .toList();
    } catch (SqlException unreadable) {
      context.checkCancelled();
      return List.of();
    } finally {
      copy.rollBack();
    }
  }

  /** The progress of one unique lookup. */
  private final class Search {
    final List<@Nullable Object[]> found = new ArrayList<>();

    /** The prefixes without a row so far, by their keys. */
    final Map<Key, List<Object>> missing = new LinkedHashMap<>();

    private final Index index;
    private final Guard guard;

    Search(Lookup lookup, Guard guard) {
      this.index = lookup.index();
      this.guard = guard;
      lookup.prefixes().forEach(prefix -> missing.put(lookup.keyOf(prefix), prefix));
    }

    Lookup rest() {
      return Lookup.of(index, List.copyOf(missing.values()));
    }

    void ask(Lookup step) {
      add(reader.find(table, step, guard));
    }

    /**
     * Keeps the rows whose prefixes are still missing. A later step may find a row again, under any
     * home, so the keys are compared without their homes.
     */
    void add(Iterator<@Nullable Object[]> rows) {
      while (rows.hasNext()) {
        @Nullable Object[] row = rows.next();
        Key key = index.isKey() ? RowCodec.keyOf(row) : index.entry(row).orElseThrow().key();
        if (missing.remove(HomeKeys.withoutHome(key)) != null) {
          found.add(row);
        }
      }
    }
  }
}
