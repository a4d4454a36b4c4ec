package dev.isochrone.backup.run;

import dev.isochrone.backup.archive.Branch;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.wire.backup.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a backup can read while some regions are away, and the {@link Branch branches} that it needs
 * meanwhile. Pure.
 *
 * <p>A backup saves each table as a <b>chain</b>: a <b>base</b>, which has all rows as of one
 * moment, followed by their changes. A chain advances only when all the table's homes do. So while
 * one is away, a <b>branch</b> saves the changes of the other, healthy homes. The chain that it
 * continues is its <b>trunk</b>.
 *
 * @param domain the residency domain of the backup
 * @param away usually empty
 * @param answering the away regions that the backup still reaches
 */
record Outage(
    Catalog catalog, Optional<DomainName> domain, Set<Region> away, Set<Region> answering) {
  /**
   * Says why a chain can't be read during the outage; empty if it can. Trying anyway would make the
   * other chains wait for a whole timeout.
   *
   * <p>There are two obstacles. A chain without a complete base waits if one of the table's homes
   * can't be read. And any chain waits if none of the {@code holders} can be read, the regions that
   * store all of the table's rows in the backup's domain.
   *
   * <p>An away region counts as unreadable even if the backup reaches it. The exception is a table
   * whose holders are all away, and of which the backup reaches exactly one.
   */
  Optional<String> findObstacle(TableSpec table, Chain chain) {
    if (away.isEmpty()) {
      return Optional.empty();
    }
    Directory directory = catalog.directory();
    List<Region> holders =
        inDomain(table, directory.regions().keySet().stream())
            .filter(region -> directory.holdsDomain(table, region))
            .toList();
    Set<Region> unread = new TreeSet<>(away);
    List<Region> reached = holders.stream().filter(answering::contains).toList();
    if (away.containsAll(holders) && reached.size() == 1) {
      unread.removeAll(reached); // It is cut off, but no other region has the rows.
    }
    if (!chain.hasBase() && hasHomeIn(unread, table)) {
      return Optional.of("its next base waits for " + unread);
    }
    return unread.containsAll(holders)
        ? Optional.of("it is stored whole only in " + unread)
        : Optional.empty();
  }

  /** Whether a branch of the table can have any changes. */
  boolean hasHealthyHome(TableSpec table) {
    return !homesOf(table).allMatch(away::contains);
  }

  boolean hasAwayHome(TableSpec table) {
    return !away.isEmpty() && hasHomeIn(away, table);
  }

  private boolean hasHomeIn(Set<Region> regions, TableSpec table) {
    return !table.isMultiMaster() && homesOf(table).anyMatch(regions::contains);
  }

  private Stream<Region> homesOf(TableSpec table) {
    return inDomain(table, TableHomes.of(catalog.directory(), table).stream().map(Home::region));
  }

  private Stream<Region> inDomain(TableSpec table, Stream<Region> regions) {
    return regions.filter(region ->
        !table.placement().isResidentByHome()
            || catalog.directory().domain(table, region).map(ResidencyDomain::name).equals(domain));
  }

  /**
   * Gives an open branch to each table with a home that is away, and ends all other branches. An
   * ended branch stays only if it has moments that the table's chain lacks.
   *
   * <p>A branch whose table has no healthy home can't have changes, so it advances to the catalog's
   * time without being read.
   */
  Manifest planBranches(Manifest manifest) {
    // The tables with an away home. Each is removed once it is found to have its open branch, so
    // the tables that remain need a new one.
    SortedMap<Integer, TableSpec> waiting = new TreeMap<>();
    manifest.tablesOfUsers().stream()
        .filter(SavedTable::hasRows)
        .flatMap(table -> catalog.directory().table(table.spec().id()).stream())
        .filter(this::hasAwayHome)
        .forEach(table -> waiting.put(table.id(), table));
    List<Branch> branches = new ArrayList<>();
    for (Branch branch : manifest.branches()) {
      Chain chain = branch.chain();
      // A branch goes on only while exactly the same regions are away, because its feed leaves out
      // those. Any other branch ends, and is dropped once its trunk has come as far as the branch.
      if (branch.isOpen()
          && branch.without().equals(away)
          && waiting.containsKey(branch.tableId())) {
        branches.add(
            hasHealthyHome(Objects.requireNonNull(waiting.remove(branch.tableId())))
                ? branch
                : branch.with(chain.following(chain.token(), catalog.at(), HlcTimestamp.MIN)));
      } else if (chainOf(manifest, branch.tableId(), table -> table.chainAt(chain.from()))
          .filter(trunk -> chain.upTo().isAfter(trunk.upTo()))
          .isPresent()) {
        branches.add(branch.with(chain.endedBy(chain.upTo())));
      }
    }
    int lastId = manifest.lastId();
    for (int id : waiting.keySet()) {
      // A new branch begins at the moment that its trunk has reached. A table gets none while it
      // has no chain that has a base and still follows its feed.
      Optional<Chain> trunk = chainOf(manifest, id, SavedTable::lastWithBase);
      if (trunk.isPresent() && trunk.get().stage() == Chain.Stage.FOLLOWING) {
        branches.add(new Branch(id, away, Chain.emptyAt(++lastId, trunk.get().upTo())));
      }
    }
    return manifest.withBranches(branches, lastId);
  }

  private static Optional<Chain> chainOf(
      Manifest manifest, int tableId, Function<SavedTable, Optional<Chain>> choice) {
    return Optional.ofNullable(manifest.tables().get(tableId)).flatMap(choice);
  }
}
