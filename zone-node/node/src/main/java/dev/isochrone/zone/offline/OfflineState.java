package dev.isochrone.zone.offline;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.checkpoint.BootId;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.checkpoint.ReplicaFiles;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.runs.MaintenanceBudget;
import dev.isochrone.zone.store.runs.OpenFiles;
import dev.isochrone.zone.store.runs.RunEngines;
import dev.isochrone.zone.store.xodus.XodusEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Opens a copy of a stopped replica's state, and recovers it as the node would: after an unclean
 * shutdown from its last checkpoint. It does not apply later log entries itself, because only the
 * caller knows which of them were committed. Not thread-safe.
 */
public final class OfflineState implements AutoCloseable {
  private static final FileOperations DISK = FileOperations.ofThisMachine();
  private static final XodusEngines ENGINES = new XodusEngines(32L << 20, /* allowRamDisk= */ true);

  /** Uses little memory, because one process may open many states. */
  private static final StoreConfig STORE =
      new StoreConfig(16L << 20, 32L << 20, Duration.ofDays(1), 4L << 20, Long.MAX_VALUE);

  private static final StoredKeyRange ALL =
      new StoredKeyRange(Bytes.EMPTY, Bytes.wrap(new byte[] {-1}));

  private final Path copy;
  private final CheckpointManager checkpoints;
  private final PartitionStore store;
  private final PartitionState state;

  private OfflineState(Path copy, CheckpointManager checkpoints, PartitionStore store) {
    this.copy = copy;
    this.checkpoints = checkpoints;
    this.store = store;
    this.state = new PartitionState(store);
  }

  static OfflineState of(Path replica, Path scratch, Keyring keys) throws IOException {
    Path copy = Files.createTempDirectory(scratch, replica.getFileName() + "-");
    copy(replica, copy);
    CheckpointManager files =
        CheckpointManager.open(
            filesOf(copy, keys, /* mayHaveRuns= */ false),
            new CheckpointManager.Config(Long.MAX_VALUE, BootId.ofThisMachine()),
            OfflineState::ignoreFailure);
    try {
      return new OfflineState(copy, files, store(files));
    } catch (StoreException e) {
      files.engine().close();
      files.onClosed(/* cleanly= */ false);
      throw new IOException("could not open the state in " + replica, e);
    }
  }

  /**
   * The files of a replica, for a process other than its node.
   *
   * @param mayHaveRuns whether a store of an earlier release may move its rows into runs. A store
   *     that already has runs keeps them in any case
   */
  static ReplicaFiles filesOf(Path replica, Keyring keys, boolean mayHaveRuns) {
    return new ReplicaFiles(
        replica,
        DISK,
        new RunEngines(
            ENGINES,
            DISK,
            OpenFiles.OF_PROCESS,
            keys,
            () -> mayHaveRuns,
            /* isIndex= */ table -> false,
            /* hasOutboxBlocks= */ () -> false,
            MaintenanceBudget.offline()));
  }

  private static PartitionStore store(CheckpointManager files) {
    return PartitionStore.openWithoutThread(
        files.engine(), STORE, () -> 0, RecoveryPoints.NONE, "copy", OfflineState::ignoreFailure);
  }

  private static void ignoreFailure(Throwable failure) {
    // A failed store rejects the next entry with this error as the cause.
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(from)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      Path name = to.resolve(from.relativize(file));
      DISK.makeDirectory(name.resolveSibling("."));
      DISK.copy(file, name);
    }
  }

  /** The metadata of the partition, including its log position. */
  public PartitionMetadata metadata() {
    return state.metadata();
  }

  /** The position of the last applied log entry. */
  public LogPosition position() {
    return metadata().applied();
  }

  /**
   * Applies an entry unless it is already included. Entries must be passed in order and without
   * gaps.
   */
  public void apply(LoggedEntry logged) {
    if (logged.position().isAfter(position())) {
      var _ = state.apply(logged.position(), logged.entry());
    }
  }

  /**
   * Passes the newest version of each row, including deletions, in ascending order of stored keys.
   */
  public void rows(Consumer<KeyedRow> reader) {
    try (StoreSnapshot snapshot = store.snapshot()) {
      snapshot.rows(ALL).forEachRemaining(reader);
    }
  }

  /** Deletes the copy. */
  @Override
  public void close() throws IOException {
    store.abandon();
    checkpoints.onClosed(/* cleanly= */ false);
    DISK.delete(copy);
  }
}
