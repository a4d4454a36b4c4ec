package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.home.ScopePaths;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Orders relocations, and checks that no region stores a row that was never meant for it. */
record Relocator(World world, Operator operator, TransactionClients transactions) {
  static final List<ResidencyDomain> DOMAINS =
      List.of(domain("east", "ap", "eu"), domain("west", "us", "sa"));

  private static ResidencyDomain domain(String name, String first, String second) {
    return new ResidencyDomain(
        new DomainName(name), new TreeSet<>(Set.of(new Region(first), new Region(second))));
  }

  void begin() {
    List<Row> rows = world.hasTransactions() ? transactions.presentRows() : world.history().rows();
    if (!rows.isEmpty()) {
      begin(
          choose(world.scheduler().oneOf(rows), world.scheduler().oneOf(world.members()).region()));
    }
  }

  private void begin(RelocationOrder order) {
    operator.order(
        "relocate",
        order,
        parts -> parts.relocations().begin(World.CLUSTER, order, /* isDryRun= */ false));
  }

  /** Every row keeps two holders, so that it survives the loss of a region. */
  private RelocationOrder choose(Row row, Region region) {
    SimulationScheduler scheduler = world.scheduler();
    Directory directory = world.global().directory();
    TableSpec table = directory.table(row.table()).orElseThrow();
    KeyPart group = row.key().parts().get(0);
    int choice = scheduler.random().nextInt(directory.domains().isEmpty() ? 3 : 5);
    if (choice == 0) {
      return ofTable(
          table.name(), Map.of(((KeyPart.Text) group).value(), region), Optional.empty());
    } else if (choice == 1) {
      return ofTable(
          table.name(),
          Map.of(),
          Optional.of(table.placement().copies().isAll() ? new Copies(1) : Copies.ALL));
    } else if (choice == 2) {
      HomeScope scope = scheduler.chance(60) ? HomeScope.value(group) : HomeScope.key(row.key());
      ScopePath path = ScopePaths.of(directory, table, scope).toOptional().orElseThrow();
      return new RelocationOrder.OfScope(
          table.name(), table.id(), path, region, /* mayLeaveDomain= */ true);
    }
    ResidencyDomain domain = scheduler.oneOf(List.copyOf(directory.domains().values()));
    SortedSet<Region> members = new TreeSet<>(domain.regions());
    if (members.size() > 2) {
      members.remove(
          members.stream()
              .filter(member -> !directory.homes(table).contains(member))
              .findAny()
              .orElse(region));
    } else {
      members.add(
          directory.regions().keySet().stream()
              .filter(other -> !directory.mayHold(table, other))
              .findAny()
              .orElse(region));
    }
    return new RelocationOrder.OfDomain(new ResidencyDomain(domain.name(), members));
  }

  private static RelocationOrder ofTable(
      TableName table, Map<String, Region> homes, Optional<Copies> copies) {
    return new RelocationOrder.OfTable(
        table, new TreeMap<>(homes), Optional.empty(), copies, /* mayLeaveDomain= */ true);
  }

  void cancel() {
    world
        .global()
        .openRelocation()
        .ifPresent(
            open ->
                operator.order(
                    "cancel",
                    open.order(),
                    parts -> parts.relocations().cancel(World.CLUSTER, open.id())));
  }

  /** A store may have a row only if a directory has allowed it there. */
  void checkBorders() {
    for (Row row : world.play() == Play.DOMAINS ? world.history().rows() : List.<Row>of()) {
      for (Copy copy : Copy.stored(world, row)) {
        Region region = copy.node().site().region();
        world
            .scheduler()
            .require(
                copy.isEmpty()
                    || Lists.reverse(world.placements()).stream()
                        .anyMatch(directory -> allows(directory, row, region)),
                () -> row + " has crossed a border: " + copy);
      }
    }
  }

  private static boolean allows(Directory directory, Row row, Region region) {
    return directory
        .table(row.table())
        .filter(
            table ->
                directory.mayHold(table, row.place(directory).home().region(), region)
                    || directory.relocatesTo(table, row.place(directory).key(), region))
        .isPresent();
  }

  /** The relocation that is under way, or a row that was not forgotten. */
  Optional<String> findUnfinished() {
    if (!world.play().hasRelocations()) {
      return Optional.empty();
    } else if (world.global().openRelocation().isPresent()) {
      return Optional.of("a relocation does not end: " + world.global().relocation());
    }
    Directory directory = world.global().directory();
    for (Row row : Iterables.concat(world.history().rows(), transactions.rows())) {
      for (Copy copy : Copy.stored(world, row)) {
        if (!copy.isEmpty() && !copy.isHeld(row, directory)) {
          if (world.history().rollback().isPresent()) { // Older disks bring forgotten rows back.
            begin(ofTable(row.table(), Map.of(), Optional.empty()));
          }
          return Optional.of(row + " was not forgotten: " + copy);
        }
      }
    }
    return Optional.empty();
  }
}
