package dev.isochrone.zone.store;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.OutboxCodec;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** Reads and validates the metadata of an existing store. */
public final class StoreLoader {
  private StoreLoader() {}

  /**
   * Reads the engine's metadata. An <b>install</b> replaces the store's content with the state of
   * another replica. If one was interrupted, this empties the store and returns empty metadata.
   *
   * @throws StoreException if the metadata is damaged or newer than this release, or if the outbox
   *     does not begin and end where the metadata says
   */
  public static PartitionMetadata loadMetadata(KvEngine engine) {
    try (KvSnapshot snapshot = engine.snapshot()) {
      if (!PartitionMetadataCodec.isInstalling(snapshot)) {
        PartitionMetadata metadata = PartitionMetadataCodec.read(snapshot);
        checkOutboxEnds(snapshot, metadata.outbox());
        return metadata;
      }
    }
    engine.write(new KvBatch(EnumSet.allOf(ColumnFamily.class), List.of()));
    return PartitionMetadata.EMPTY;
  }

  /**
   * Checks the ends of the outbox, which must have the changes after {@code trimmed} up to {@code
   * last}. The changes between the ends are checked when they are read.
   */
  private static void checkOutboxEnds(KvSnapshot snapshot, PartitionMetadata.OutboxMarks expected) {
    Optional<KvEntry> first = snapshot.firstAtOrAfter(ColumnFamily.OUTBOX, Bytes.EMPTY);
    boolean matches =
        expected.trimmed() == expected.last()
            ? first.isEmpty()
            : first.isPresent()
                && sequence(first.get()) == expected.trimmed() + 1
                && snapshot.get(ColumnFamily.OUTBOX, OutboxCodec.key(expected.last())).isPresent();
    if (!matches) {
      throw StoreException.damaged(
          ColumnFamily.OUTBOX, "it does not begin and end where the metadata says");
    }
  }

  private static long sequence(KvEntry entry) {
    try {
      return OutboxCodec.read(entry).change().sequence();
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.OUTBOX, e);
    }
  }
}
