package dev.isochrone.server.directory;

import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.TableDelta;
import dev.isochrone.api.v1.Table;
import dev.isochrone.model.Delta;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.backup.CatalogWire;
import dev.isochrone.wire.cluster.TableWire;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Converts the changes between two sets of tables to and from protobuf. A directory can have
 * thousands of tables, so a server that fetches it names the tables that it has by their {@code
 * checksum}, and gets only the difference. A set also has a <b>history</b>, the list of the last
 * changes of its tables; a delta says how many of these stay, and adds the new ones. Pure.
 */
public final class TableSetWire {
  private static final Summary<TableSpec, Long> CHECKSUM =
      Summary.sum(table -> Murmur3.of(CatalogWire.encode(table)).high());

  private TableSetWire() {}

  /**
   * A hash that identifies the tables. Their version would not do, because a directory that went
   * back in time repeats versions.
   */
  public static long checksum(TableSet tables) {
    return CHECKSUM.of(tables.byName().values());
  }

  /** The changes since an earlier version, which is 0 for a receiver that starts from nothing. */
  static TableDelta since(long version, Collection<TableSpec> earlier, TableSet later) {
    Delta<TableSpec> delta = Delta.between(earlier, later.byName().values());
    TableHistory added = later.history().after(version);
    return TableDelta.newBuilder()
        .setVersion(later.version())
        .setWhole(version == 0)
        .addAllRemoved(Lists.transform(delta.removed(), table -> table.name().toString()))
        .addAllAdded(Lists.transform(delta.added(), TableWire::toProto))
        .setHistoryKept(later.history().changes().size() - added.changes().size())
        .setHistoryAdded(ProtoBytes.toProto(CatalogWire.encode(added)))
        .build();
  }

  /** The later tables. Those that the delta does not name remain the same objects. */
  public static TableSet apply(TableSet earlier, TableDelta delta) throws RefusedException {
    FieldPath path = FieldPath.of("tables");
    SharedMap<TableName, TableSpec> tables =
        delta.getWhole() ? SharedMap.empty() : earlier.byName();
    for (String name : delta.getRemovedList()) {
      tables = tables.without(path.construct(() -> TableName.parse(name)));
    }
    for (Table added : delta.getAddedList()) {
      TableSpec table = TableWire.fromProto(added).orThrow();
      tables = tables.with(table.name(), table);
    }
    List<TableHistory.Change> history = new ArrayList<>(earlier.history().changes());
    history
        .subList(0, Math.max(0, history.size() - path.nonNegative(delta.getHistoryKept())))
        .clear();
    history.addAll(path.decode(delta.getHistoryAdded(), CatalogWire::decodeHistory).changes());
    return new TableSet(delta.getVersion(), tables, new TableHistory(history));
  }
}
