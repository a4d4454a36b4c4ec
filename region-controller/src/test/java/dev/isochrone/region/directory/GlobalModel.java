package dev.isochrone.region.directory;

import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.tables.TableCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A simple mutable model of the global directory. It tells whether a command changes anything, and
 * only counts the assigned numbers.
 */
final class GlobalModel {
  record Table(int id, List<Column> columns, TableSpec definition) {}

  boolean isCreated;
  String cluster = "";
  int formatLevel = 1;
  final Map<Region, Integer> origins = new HashMap<>();
  final Map<Region, RegionSpec> specs = new HashMap<>();
  final Map<Region, Long> published = new HashMap<>();
  final Map<TableName, Table> tables = new HashMap<>();
  final Map<DomainName, Set<Region>> domains = new HashMap<>();
  final Map<NodeId, InstanceId> controllers = new HashMap<>();
  private final Set<String> requests = new HashSet<>();
  private final Set<Region> later = new HashSet<>();
  private int lastOrigin;
  private int lastTable;

  /** Whether the command changes anything. */
  boolean apply(GlobalDirectoryCommand command) {
    if (command instanceof GlobalDirectoryCommand.Init init) {
      return init(init);
    } else if (command instanceof GlobalDirectoryCommand.RaiseFormatLevel raise) {
      boolean isHigher = raise.to() > formatLevel;
      formatLevel = Math.max(formatLevel, raise.to());
      return isHigher;
    } else if (!isCreated) {
      return false;
    } else if (command instanceof GlobalDirectoryCommand.AddRegion add) {
      boolean joinsLater = add.spec().role() == RegionRole.DATA && hasPlacedData();
      boolean isAdded = mayAdd(add.spec().role()) && add(add.spec());
      if (isAdded && joinsLater) {
        later.add(add.spec().region());
      }
      return isAdded;
    } else if (command instanceof GlobalDirectoryCommand.MoveControllers move) {
      return move(move);
    } else if (command instanceof GlobalDirectoryCommand.BindController bind) {
      return controllers.putIfAbsent(bind.controller(), bind.instance()) == null;
    } else if (command instanceof GlobalDirectoryCommand.BeginIncarnation begin) {
      return begin(begin);
    } else if (command instanceof GlobalDirectoryCommand.Publish publish) {
      return publish(publish);
    } else if (command instanceof TableCommand.CreateTable create) {
      return create(create);
    } else if (command instanceof TableCommand.AddColumn add) {
      return addColumn(add);
    } else if (command instanceof TableCommand.DropTable drop) {
      Table table = tables.get(drop.table());
      return table != null && table.id() == drop.id() && tables.remove(drop.table(), table);
    } else if (command instanceof TableCommand.SetPlacement) {
      return false;
    } else if (command instanceof TableCommand.CreateDomain create) {
      boolean known = published.keySet().containsAll(create.domain().regions());
      return known
          && domains.putIfAbsent(create.domain().name(), create.domain().regions()) == null;
    } else if (command instanceof TableCommand.DropDomain drop) {
      boolean bound =
          tables.values().stream()
              .anyMatch(table ->
                  table.definition().placement().residency().stream()
                      .anyMatch(drop.domain()::equals));
      return !bound && domains.remove(drop.domain()) != null;
    }
    throw new AssertionError(command);
  }

  private boolean mayAdd(RegionRole role) {
    return role == RegionRole.WITNESS
        || !hasPlacedData()
        || (formatLevel > FormatLevel.FIRST && published.keySet().containsAll(later));
  }

  private boolean init(GlobalDirectoryCommand.Init init) {
    Map<Region, RegionSpec> specs = new HashMap<>();
    for (RegionSpec spec : init.regions()) {
      RegionSpec before = specs.putIfAbsent(spec.region(), spec);
      if (before != null && !before.equals(spec)) {
        return false;
      }
    }
    if (isCreated || specs.values().stream().noneMatch(spec -> spec.role() == RegionRole.DATA)) {
      return false;
    }
    isCreated = true;
    cluster = init.cluster().id().hex();
    init.regions().forEach(this::add);
    return true;
  }

  private boolean add(RegionSpec spec) {
    if (specs.containsKey(spec.region())) {
      return false;
    }
    specs.put(spec.region(), spec);
    origins.put(spec.region(), ++lastOrigin);
    return true;
  }

  /** Whether all partitions of the first regions are placed. */
  private boolean hasPlacedData() {
    return specs.values().stream()
        .filter(spec -> spec.role() == RegionRole.DATA && !later.contains(spec.region()))
        .allMatch(spec -> published.containsKey(spec.region()));
  }

  private boolean move(GlobalDirectoryCommand.MoveControllers move) {
    RegionSpec old = specs.get(move.region());
    if (old == null || old.controllers().equals(move.controllers())) {
      return false;
    }
    specs.put(
        old.region(),
        new RegionSpec(
            old.region(), old.role(), old.location(), old.topology(), move.controllers()));
    return true;
  }

  private boolean begin(GlobalDirectoryCommand.BeginIncarnation begin) {
    boolean present = Integer.valueOf(begin.lost().number()).equals(origins.get(begin.region()));
    boolean used =
        !tables.isEmpty()
            || domains.values().stream().anyMatch(regions -> regions.contains(begin.region()));
    if (!present || used || hasPlacedData()) {
      return false;
    }
    origins.put(begin.region(), ++lastOrigin);
    published.remove(begin.region());
    return true;
  }

  private boolean publish(GlobalDirectoryCommand.Publish publish) {
    RegionSpec spec = specs.get(publish.region());
    boolean isAccepted =
        spec != null
            && spec.role() == RegionRole.DATA
            && origins.getOrDefault(publish.region(), 0) == publish.origin().number()
            && publish.published().version() > published.getOrDefault(publish.region(), 0L);
    if (isAccepted) {
      published.put(publish.region(), publish.published().version());
    }
    return isAccepted;
  }

  private boolean create(TableCommand.CreateTable create) {
    TableSpec definition = create.definition();
    if (requests.contains(create.requestId())
        || tables.containsKey(definition.name())
        || !published.keySet().containsAll(homes(definition))) {
      return false;
    }
    for (DomainName name : definition.placement().residency().stream().toList()) {
      Set<Region> regions = domains.get(name);
      if (regions == null || !regions.containsAll(homes(definition))) {
        return false;
      }
    }
    requests.add(create.requestId());
    tables.put(definition.name(), new Table(++lastTable, definition.columns(), definition));
    return true;
  }

  private boolean addColumn(TableCommand.AddColumn add) {
    Table table = tables.get(add.table());
    if (table == null || table.id() != add.id() || table.columns().isEmpty()) {
      return false;
    }
    String name = add.column().name();
    boolean fits =
        table.columns().stream().noneMatch(column -> column.name().equals(name))
            && table.definition().key().stream().noneMatch(column -> column.name().equals(name));
    if (fits) {
      List<Column> columns = new ArrayList<>(table.columns());
      columns.add(add.column());
      tables.put(add.table(), new Table(table.id(), columns, table.definition()));
    }
    return fits;
  }

  private static Collection<Region> homes(TableSpec table) {
    if (table.placement().rule() instanceof HomeRule.ByValue rule) {
      return rule.regions().values();
    } else if (table.placement().rule() instanceof HomeRule.Pinned rule) {
      return Set.of(rule.region());
    }
    return table.placement().rule() instanceof HomeRule.ByHash rule
        ? rule.weights().keySet()
        : Set.of();
  }
}
