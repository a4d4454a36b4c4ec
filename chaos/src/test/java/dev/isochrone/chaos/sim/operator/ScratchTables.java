package dev.isochrone.chaos.sim.operator;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates tables, writes to them, and purges them amid these writes. No replica may keep a row. */
final class ScratchTables extends Server {
  private static final TableName TABLE = TableName.parse("scratch");
  private static final long CLEARING_MILLIS_MAX = 40_000;

  private final Operator operator;
  private final Clients clients;
  private boolean isStopped;

  ScratchTables(World world, Operator operator, Clients clients) {
    super(world, new NodeId("scratch"));
    this.operator = operator;
    this.clients = clients;
  }

  @Override
  void onStart() {
    after(1, this::createOrPurge);
    every(100, this::write);
  }

  void stop() {
    isStopped = true;
  }

  private void createOrPurge() {
    if (isStopped) {
      return;
    }
    Optional<TableSpec> table = world.global().directory().table(TABLE);
    TableCommand command =
        table.isPresent()
            ? new TableCommand.DropTable(TABLE, table.get().id())
            : new TableCommand.CreateTable(
                "scratch-" + scheduler.millis(),
                Row.define(
                    TABLE, /* partitionKeyColumns= */ 2, TableAttributes.NONE, world.members()));
    operator.order(
        table.isPresent() ? "purge" : "create",
        TABLE,
        parts -> parts.plane().change(World.CLUSTER, command));
    after(scheduler.between(500, 4_000), this::createOrPurge);
  }

  private void write() {
    Row row = new Row(TABLE, scheduler.random().nextInt(Row.GROUPS), scheduler.between(0, 4));
    RowWrite put =
        new RowWrite(
            new KeyForm.Typed(row.key()), Optional.of(Document.of(Map.of())), Condition.None.NONE);
    world
        .anyOf(nodes())
        .filter(any -> !isStopped)
        .ifPresent(
            node ->
                clients.<WriteAnswer>send(
                    node.directory(),
                    row,
                    (gateway, header) ->
                        gateway.write(
                            new WriteRequest(header, TABLE, List.of(put)), clients.deadline()),
                    WriteAnswer::header,
                    (written, answer) -> scheduler.count("scratch writes"),
                    outcome -> {}));
  }

  /** Waits until all disks have cleared their dropped tables, and checks their digests. */
  void checkEnd() {
    long end = scheduler.millis() + CLEARING_MILLIS_MAX;
    while (!nodes().stream().flatMap(node -> node.replicas().stores()).allMatch(this::isCleared)) {
      scheduler.require(scheduler.millis() < end, () -> "a replica keeps a dropped table");
      scheduler.runUntil(scheduler.millis() + 1_000);
    }
  }

  private boolean isCleared(PartitionStore store) {
    try (KvSnapshot disk = store.flushed()) {
      return StoreVerifier.verify(disk, () -> true).parts().rules().values().stream()
          .filter(rule -> world.global().directory().table(rule.tableId()).isEmpty())
          .allMatch(
              rule ->
                  rule.isCleared()
                      && ColumnFamily.BY_TABLE.stream()
                          .noneMatch(
                              family ->
                                  disk.ofTable(family, rule.tableId(), Bytes.EMPTY).hasNext()));
    }
  }

  private List<Node> nodes() {
    return world.members().stream().flatMap(site -> site.openNodes().stream()).toList();
  }
}
