package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.ratis.LogRewrite;
import dev.isochrone.consensus.shared.SharedEntryCodec;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Links;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DiskSpace;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.checkpoint.BootId;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import dev.isochrone.zone.store.checkpoint.DiskHistoryFiles;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.checkpoint.ReplicaFiles;
import dev.isochrone.zone.store.checkpoint.StoreRewrite;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.HistoryCopy;
import dev.isochrone.zone.store.history.IndexCache;
import dev.isochrone.zone.store.history.TableWindows;
import dev.isochrone.zone.store.runs.MaintenanceBudget;
import dev.isochrone.zone.store.runs.OpenFiles;
import dev.isochrone.zone.store.runs.RunEngines;
import dev.isochrone.zone.store.transfer.FetchedStates;
import dev.isochrone.zone.store.transfer.StateArrival;
import dev.isochrone.zone.store.xodus.XodusEngines;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Opens the stores of a node's replicas.
 *
 * <p>A replica that is far behind fetches a <b>state</b> from another one: the whole content of a
 * store, like a snapshot in Raft. The state stays on the disk until it is installed.
 */
public final class ReplicaStores {
  private final NodeParts context;
  private final TableWindows windows;
  private final IndexCache historyIndexes;
  private final MaintenanceBudget budget;
  private final AtomicLong historyFailures = new AtomicLong();

  ReplicaStores(NodeParts context) {
    this.context = context;
    this.windows = new TableWindows(context.directory(), context::formatLevel);
    this.historyIndexes = new IndexCache(context.config().memory().historyIndexBytes());
    // The budget gets the room until the disk is full, and the room until clients' writes are at
    // risk.
    this.budget =
        new MaintenanceBudget(
            context.physicalClock(),
            () -> DiskSpace.bytesBelow(context.config().dataDir(), 1),
            () ->
                DiskSpace.bytesBelow(context.config().dataDir(), context.config().disk().resume()));
  }

  /**
   * Opens the replica's store. If the previous run was interrupted while it installed a fetched
   * state, the installation is completed first. A saved state counts as not installed while it is
   * later than the store's last checkpoint.
   */
  PartitionStore open(int partition, Path replicaDirectory) throws IOException {
    PartitionStore store = openStore(partition, replicaDirectory);
    Optional<StateSource> interrupted =
        new FetchedStates(replicaDirectory, keys())
            .findPending(store.recoveryPoints().checkpointed());
    if (interrupted.isEmpty()) {
      return store;
    }
    try (StateSource state = interrupted.get();
        InputStream content = state.open()) {
      var _ = store.install(content);
      state.onInstalled();
    } finally {
      store.close();
    }
    return openStore(partition, replicaDirectory);
  }

  /**
   * Encrypts all stores, histories and logs again, with the keyring's key for new data. No replica
   * may be open.
   */
  public void rewrite() throws IOException {
    DataKey key = keys().primary().orElseThrow();
    for (int partition : context.data().partitions()) {
      Path directory = context.data().partition(partition);
      try (PartitionStore store = open(partition, directory)) { // Installs fetched states.
        HistoryCopy.rewrite(store.historyLog());
      }
      StateArrival.deletePieces(directory);
      StoreRewrite.run(files(directory), BootId.ofThisMachine());
    }
    LogRewrite.run(
        context.data().raft(), entry -> SharedEntryCodec.map(entry, own -> encrypt(own, key)));
  }

  private byte[] encrypt(ByteBuffer entry, DataKey key) {
    try {
      return LogEntryCodec.reencrypt(entry, keys(), key);
    } catch (FormatException e) {
      throw new UncheckedIOException(
          new IOException("could not decrypt a log entry: " + e.getMessage(), e));
    }
  }

  /**
   * Whether the format level lets stores keep their rows in runs. A node that starts knows the
   * format level from its disk.
   */
  public boolean mayHaveRuns() {
    return FormatFeature.RUNS.isOn(context.data().formatLevel());
  }

  /**
   * Whether a table is an index whose store may omit the tuple entries, which order rows by key
   * across slots. A reader must then merge the slots, so this needs an index with its entries in
   * few slots. That holds if its home rule has no column, or only a column that names the region.
   * With other columns in the rule, it can have entries in all slots.
   */
  private boolean isIndex(int tableId) {
    return FormatFeature.INDEXES_WITHOUT_TUPLES.isOn(context.data().formatLevel())
        && context
            .directory()
            .get()
            .table(tableId)
            .filter(table -> table.attributes().links().kind() == Links.Kind.INDEX)
            .map(table -> table.placement().rule())
            .filter(rule -> rule.columns().isEmpty() || rule instanceof HomeRule.ByRegionColumn)
            .isPresent();
  }

  private Keyring keys() {
    return context.replicaContext().keys();
  }

  private ReplicaFiles files(Path replicaDirectory) {
    ZoneNodeConfig.EngineConfig engine = context.config().engine();
    MemoryBudget memory = context.config().memory();
    // Xodus is the embedded database in which a store has its rows until they are converted to
    // runs. It gets the whole cache only on a node without controllers whose format level allows no
    // runs. Otherwise it gets a smaller one.
    boolean keepsRowsInXodus = !context.controllers().hasControllers() && !mayHaveRuns();
    long cacheBytes = keepsRowsInXodus ? memory.engineCacheBytes() : memory.xodusCacheBytes();
    return new ReplicaFiles(
        replicaDirectory,
        FileOperations.ofThisMachine(),
        new RunEngines(
            new XodusEngines(cacheBytes, engine.allowRamDisk()),
            FileOperations.ofThisMachine(),
            OpenFiles.OF_PROCESS,
            keys(),
            this::mayHaveRuns,
            this::isIndex,
            () -> FormatFeature.OUTBOX_BLOCKS.isOn(context.data().formatLevel()),
            budget));
  }

  private HistoryConfig history(Path replicaDirectory) {
    return new HistoryConfig(
        new DiskHistoryFiles(replicaDirectory.resolve("history"), FileOperations.ofThisMachine()),
        keys(),
        windows,
        historyIndexes,
        context.random(),
        historyFailures::incrementAndGet,
        HistoryConfig.BLOCK_BYTES);
  }

  /** How often the history of any replica has failed since the node's start. */
  long historyFailures() {
    return historyFailures.get();
  }

  private PartitionStore openStore(int partition, Path replicaDirectory) throws IOException {
    ZoneNodeConfig config = context.config();
    CheckpointManager checkpoints =
        CheckpointManager.open(
            files(replicaDirectory),
            new CheckpointManager.Config(
                config.store().checkpointEveryBytes(),
                BootId.ofThisMachine(),
                this::hasOtherReplicas),
            context.onFailure());
    try {
      return PartitionStore.open(
          checkpoints.engine(),
          history(replicaDirectory),
          config.store(),
          context.ticker(),
          checkpoints,
          config.node() + "-" + partition,
          context.onFailure());
    } catch (RuntimeException e) {
      checkpoints.engine().close();
      checkpoints.onClosed(/* cleanly= */ false);
      throw e;
    }
  }

  /**
   * Whether each partition of this region has several replicas, so that another node can replace a
   * damaged checkpoint.
   */
  private boolean hasOtherReplicas() {
    RegionEntry region =
        context.directory().get().region(context.config().region()).orElse(context.region());
    return region.layout().partitions().stream().allMatch(each -> each.replicas().size() > 1);
  }
}
