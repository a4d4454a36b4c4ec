package dev.isochrone.zone.offline;

import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.encryption.NodeKeys;
import dev.isochrone.zone.store.checkpoint.BootId;
import dev.isochrone.zone.store.checkpoint.StoreSalvage;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Repairs the damaged stores of a stopped node that has the only replica, by giving up the rows
 * that can't be read. {@code plan} finds the damage, {@code losses} lists what would be lost, and
 * {@code run} rewrites the stores.
 *
 * @param stores the {@link StoreSalvage} of each damaged store, by partition
 */
public record NodeSalvage(DataDirectory data, SortedMap<Integer, StoreSalvage> stores) {
  /**
   * The rows that a table loses in a partition.
   *
   * @param table its name, or its id if the node has stored no name
   * @param replaysAfter the next start applies the log after this time again, without the lost rows
   */
  public record Loss(int partition, String table, long rows, HlcTimestamp replaysAfter) {}

  /**
   * Reads all stores.
   *
   * <p>A log is <b>sole</b> if this node is its only member. If the node has no sole log, the
   * stores are checked as those of replicas that others can repair. If any log has other members,
   * the plan must not lose rows, because another replica may still have them.
   *
   * @throws IOException also if the node runs, or if other replicas may have the missing rows
   */
  public static NodeSalvage plan(DataDirectory data, EncryptionConfig encryption)
      throws IOException {
    Keyring keys = NodeKeys.readOffline(data, encryption);
    List<OfflineLog> logs = OfflineLog.list(data.raft());
    int soleLogs = 0;
    for (OfflineLog log : logs) {
      soleLogs += log.isSoleMember() ? 1 : 0;
    }
    boolean mayHaveRuns = FormatFeature.RUNS.isOn(data.formatLevel());
    SortedMap<Integer, StoreSalvage> stores = new TreeMap<>();
    for (int partition : data.partitions()) {
      var files = OfflineState.filesOf(data.partition(partition), keys, mayHaveRuns);
      try {
        StoreSalvage.plan(files, BootId.ofThisMachine(), /* hasOtherReplicas= */ soleLogs == 0)
            .ifPresent(store -> stores.put(partition, store));
      } catch (StoreException e) {
        throw failure(partition, e);
      }
    }
    if (soleLogs < logs.size()
        && stores.values().stream().anyMatch(store -> !store.lostRows().isEmpty())) {
      throw new IOException(
          data.root() + " lacks rows that other replicas may have; use 'isochrone node rebuild'");
    }
    return new NodeSalvage(data, stores);
  }

  public List<Loss> losses() throws IOException {
    Optional<FetchedDirectory> saved = DirectoryCache.readSaved(data.fetchedDirectoryFile());
    List<Loss> losses = new ArrayList<>();
    for (var store : stores.entrySet()) {
      for (var lost : store.getValue().lostRows().entrySet()) {
        String table =
            saved
                .flatMap(fetched -> fetched.directory().table(lost.getKey()))
                .map(spec -> spec.name().toString())
                .orElse(lost.getKey().toString());
        losses.add(
            new Loss(store.getKey(), table, lost.getValue(), store.getValue().replaysAfter()));
      }
    }
    return losses;
  }

  /** Rewrites one store after another. */
  public void run() throws IOException {
    for (var store : stores.entrySet()) {
      try {
        store.getValue().run();
      } catch (StoreException e) {
        throw failure(store.getKey(), e);
      }
    }
  }

  private static IOException failure(int partition, StoreException cause) {
    return new IOException(
        "cannot salvage partition " + partition + ": " + cause.getMessage(), cause);
  }
}
