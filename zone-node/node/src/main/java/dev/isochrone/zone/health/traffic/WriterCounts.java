package dev.isochrone.zone.health.traffic;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.wire.home.ScopePaths;
import dev.isochrone.wire.traffic.NodeWriters.Rows;
import dev.isochrone.wire.traffic.NodeWriters.Writes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Counts the sampled writes to a table whose rows follow their users, so that the controllers can
 * move rows to the region that writes them. It counts by the caller's region and by <b>scope</b>:
 * the rows that would move together, which are a partition key, all rows with one home value, or a
 * tenant. A <b>home value</b> is a value of the column that decides a row's home, such as NL. The
 * result names scopes by tokens, which are hashes, and so contains no keys.
 *
 * <p>Each count has the number of samples, and an estimate of the real number of writes: the sum of
 * the samples' weights.
 */
final class WriterCounts {
  private final Directory directory;
  private final TableSpec table;
  private final ScopePaths paths;
  private final BiConsumer<Bytes, Key> onTenant;

  /** Caches the path of each scope: its token, and the wider scopes that contain it. */
  private final Map<HomeScope, Outcome<ScopePath>> known = new HashMap<>();

  /** A write, by its first row. */
  record Write(RowPlace row, Optional<Region> caller, boolean isTenant) {}

  private record Source(Rows rows, Optional<Region> caller) {}

  private WriterCounts(Directory directory, TableSpec table, BiConsumer<Bytes, Key> onTenant) {
    this.onTenant = onTenant;
    this.directory = directory;
    this.table = table;
    this.paths = new ScopePaths(directory, table);
  }

  /**
   * Counts the samples of all tables.
   *
   * @param onTenant takes the token and the key of each counted tenant
   */
  static List<Writes> of(
      Directory directory, List<Sampler.Sample<Write>> samples, BiConsumer<Bytes, Key> onTenant) {
    Map<Integer, List<Sampler.Sample<Write>>> byTable =
        samples.stream().collect(Collectors.groupingBy(each -> each.event().row().key().tableId()));
    return directory.tables().values().stream()
        .filter(table -> byTable.containsKey(table.id()))
        .flatMap(table ->
            new WriterCounts(directory, table, onTenant)
                .count(byTable.getOrDefault(table.id(), List.of())).stream())
        .toList();
  }

  private List<Writes> count(List<Sampler.Sample<Write>> samples) {
    Map<Source, Writes> counts = new LinkedHashMap<>();
    for (Sampler.Sample<Write> sample : samples) {
      RowPlace row = sample.event().row();
      Key key = RecentRequests.decode(row.key());
      boolean isTenant = sample.event().isTenant();
      Outcome<ScopePath> found =
          isTenant
              ? Outcome.done(pathOfTenant(key))
              : known.computeIfAbsent(scope(key), paths::find);
      if (found instanceof Outcome.Done<ScopePath> path) {
        Home home = row.home();
        Rows rows = new Rows(table.id(), path.value(), home.region(), home.epoch(), isTenant);
        // A caller's region that the directory does not have counts as unknown.
        Optional<Region> caller =
            sample.event().caller().filter(region -> directory.region(region).isPresent());
        counts.merge(
            new Source(rows, caller),
            new Writes(rows, caller, 1, sample.weight()),
            (sum, one) ->
                new Writes(rows, caller, sum.observed() + 1, sum.estimated() + one.estimated()));
      }
    }
    return List.copyOf(counts.values());
  }

  /**
   * The scope of a tenant. The first part of its key is the home, which is blanked for the token,
   * so that the token stays the same after a move.
   */
  private ScopePath pathOfTenant(Key key) {
    Bytes token =
        HomeOverrides.of(directory.cluster().id())
            .tokenOfPartitionKey(table, key.with(0, new KeyPart.Text("")));
    onTenant.accept(token, key);
    return new ScopePath(
        new ScopeId(ScopeId.Kind.KEY, token, Optional.empty()), Optional.empty(), Optional.empty());
  }

  /**
   * The rows that would move with this key. They are all rows with the key's home value if three
   * things hold: the table moves rows by home value, its home rule reads exactly one column, and
   * this partition key has not moved alone. Otherwise they are the rows of the partition key.
   */
  private HomeScope scope(Key key) {
    List<KeyColumn> columns = table.placement().rule().columns();
    return table.placement().followUsers().unit() == FollowUsers.Unit.HOME_VALUE
            && columns.size() == 1
            && !hasMovedAlone(key)
        ? HomeScope.value(key.parts().get(table.key().indexOf(columns.get(0))))
        : HomeScope.key(key.prefix(table.partitionKeyColumns()));
  }

  /**
   * Whether the partition key was given a home of its own. It would then stay behind when its home
   * value moves.
   */
  private boolean hasMovedAlone(Key key) {
    Map<Bytes, ?> moved = directory.overrides().byTable().get(table.id());
    return moved != null
        && moved.containsKey(directory.overrides().tokenOfPartitionKey(table, key));
  }
}
