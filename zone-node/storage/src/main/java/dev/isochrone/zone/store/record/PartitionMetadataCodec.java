package dev.isochrone.zone.store.record;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Encodes partition metadata in a store: what a partition keeps besides its rows, outbox changes,
 * conflict records and sessions. Each map entry and each optional part has its own key, so a flush
 * writes only what changed. The <b>checkpoint record</b> has the rest, with the log position, and
 * is written every time. It is unrelated to the checkpoints of a store's files.
 *
 * <p>A release refuses a store that has a key which it does not know. So an optional part is not
 * written before it differs from its default. In the checkpoint and lineage records, the last
 * fields are likewise left out where they add nothing.
 */
public final class PartitionMetadataCodec {
  private static final Bytes CHECKPOINT = Bytes.wrap(new byte[] {0});

  /** Present while a state from another replica replaces the store's content. */
  private static final Bytes INSTALLING = Bytes.wrap(new byte[] {1});

  /**
   * Whether the partition has lost changes with older disks, and how it numbers its outbox since.
   */
  private static final Bytes LINEAGE = Bytes.wrap(new byte[] {2});

  /** The regions that are leaving the cluster, or have left it. */
  private static final Bytes DEPARTURES = Bytes.wrap(new byte[] {3});

  /**
   * Present if the partition keeps replaced versions of other regions until these regions have
   * decided whether they are lost writes.
   */
  private static final Bytes KEEPS_UNDECIDED = Bytes.wrap(new byte[] {4});

  /** What the partition remembers of the tombstones that it has removed. */
  private static final Bytes FORGOTTEN = Bytes.wrap(new byte[] {5});

  private static final Bytes FREEZE = Bytes.wrap(new byte[] {6});

  /** The progress of the partition's splits and merges. */
  private static final Bytes SPLIT = Bytes.wrap(new byte[] {9});

  /**
   * The starts of the log for which some peer has yet to confirm that the disks are not older ones.
   */
  private static final Bytes UNVERIFIED = Bytes.wrap(new byte[] {10});

  private PartitionMetadataCodec() {}

  /** The engine changes that turn stored metadata {@code from} into {@code to}. */
  public static List<KvChange> changes(PartitionMetadata from, PartitionMetadata to) {
    List<KvChange> changes = new ArrayList<>();
    MapStore.CURSORS.changes(from.parts().cursors(), to.parts().cursors(), changes);
    MapStore.PEERS.changes(from.parts().peers(), to.parts().peers(), changes);
    MapStore.RULES.changes(from.parts().rules(), to.parts().rules(), changes);
    MapStore.COUNTS.changes(from.parts().rowCounts(), to.parts().rowCounts(), changes);
    changes.add(metaPut(CHECKPOINT, checkpoint(to)));
    // The store has no lineage record as long as the partition has never lost changes.
    if (!lineage(to.lineage()).equals(lineage(from.lineage()))) {
      changes.add(metaPut(LINEAGE, lineage(to.lineage())));
    }
    List<Lineage.Gap> gaps = to.lineage().unverified();
    if (!gaps.equals(from.lineage().unverified())) {
      changes.add(
          gaps.isEmpty()
              ? new KvChange.Delete(ColumnFamily.META, UNVERIFIED)
              : metaPut(UNVERIFIED, Lineage.Gap.write(new ByteWriter(), gaps).toBytes()));
    }
    Departures departures = to.parts().departures();
    if (!departures.equals(from.parts().departures())) { // The first release knows neither key.
      changes.add(
          departures.byOrigin().isEmpty()
              ? new KvChange.Delete(ColumnFamily.META, DEPARTURES)
              : metaPut(DEPARTURES, DepartureCodec.encodeAll(departures)));
      changes.add(
          departures.keepsUndecided()
              ? metaPut(KEEPS_UNDECIDED, Bytes.EMPTY)
              : new KvChange.Delete(ColumnFamily.META, KEEPS_UNDECIDED));
    }
    ForgottenDeletions forgotten = to.parts().forgotten();
    if (!forgotten.equals(from.parts().forgotten())) { // Nor does it know this one.
      changes.add(
          forgotten.equals(ForgottenDeletions.NONE)
              ? new KvChange.Delete(ColumnFamily.META, FORGOTTEN)
              : metaPut(FORGOTTEN, forgotten(forgotten)));
    }
    Freeze freeze = to.parts().freeze();
    if (!freeze.equals(from.parts().freeze())) { // Nor this one.
      changes.add(
          freeze.equals(Freeze.NONE)
              ? new KvChange.Delete(ColumnFamily.META, FREEZE)
              : metaPut(FREEZE, freeze.write(new ByteWriter()).toBytes()));
    }
    SplitProgress split = to.parts().split();
    if (!split.equals(from.parts().split())) {
      changes.add(metaPut(SPLIT, SplitProgressCodec.encode(split)));
    }
    return changes;
  }

  /**
   * Reads the metadata of a snapshot and verifies its checksums; {@link PartitionMetadata#EMPTY} if
   * the store is empty.
   *
   * @throws StoreException if anything is damaged or newer than this release, or if the checkpoint
   *     record is missing
   */
  public static PartitionMetadata read(KvSnapshot snapshot) {
    Optional<Bytes> checkpoint = snapshot.get(ColumnFamily.META, CHECKPOINT);
    if (checkpoint.isEmpty()) {
      requireEmpty(snapshot);
      return PartitionMetadata.EMPTY;
    }
    requireKnownKeys(snapshot);
    try {
      PartitionMetadata.Parts parts =
          new PartitionMetadata.Parts(
              MapStore.CURSORS.read(snapshot),
              MapStore.PEERS.read(snapshot),
              MapStore.RULES.read(snapshot),
              MapStore.COUNTS.read(snapshot),
              departures(snapshot),
              read(snapshot, FORGOTTEN, RecordCodec::context)
                  .map(ForgottenDeletions::new)
                  .orElse(ForgottenDeletions.NONE),
              read(snapshot, FREEZE, Freeze::read).orElse(Freeze.NONE),
              read(snapshot, SPLIT, SplitProgressCodec::read).orElse(SplitProgress.NONE));
      Lineage lineage =
          read(snapshot, LINEAGE, PartitionMetadataCodec::lineage)
              .orElse(Lineage.INTACT)
              .withUnverified(read(snapshot, UNVERIFIED, Lineage.Gap::read).orElse(List.of()));
      return checkpoint(new KvEntry(CHECKPOINT, checkpoint.get()), lineage, parts);
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.META, e);
    }
  }

  /**
   * Whether an install, which replaces the content by another replica's state, was interrupted. The
   * rest of the content is then invalid.
   */
  public static boolean isInstalling(KvSnapshot snapshot) {
    return snapshot.get(ColumnFamily.META, INSTALLING).isPresent();
  }

  /** Marks the content as invalid until {@link #endOfInstall}. */
  public static KvChange beginOfInstall() {
    return metaPut(INSTALLING, Bytes.EMPTY);
  }

  public static KvChange endOfInstall() {
    return new KvChange.Delete(ColumnFamily.META, INSTALLING);
  }

  private static KvChange metaPut(Bytes key, Bytes body) {
    return new KvChange.Put(ColumnFamily.META, key, Envelope.seal(ColumnFamily.META, key, body));
  }

  private static void requireEmpty(KvSnapshot snapshot) {
    for (ColumnFamily family : ColumnFamily.values()) {
      // The first release leaves old digests when it empties a store.
      if (family != ColumnFamily.DIGESTS && snapshot.from(family, Bytes.EMPTY).hasNext()) {
        throw StoreException.damaged(family, "content without a checkpoint");
      }
    }
  }

  private static void requireKnownKeys(KvSnapshot snapshot) {
    Iterator<KvEntry> entries = snapshot.from(ColumnFamily.META, Bytes.EMPTY);
    while (entries.hasNext()) {
      Bytes key = entries.next().key();
      if (!List.of(
              CHECKPOINT,
              LINEAGE,
              DEPARTURES,
              KEEPS_UNDECIDED,
              FORGOTTEN,
              FREEZE,
              SPLIT,
              UNVERIFIED)
          .contains(key)) {
        throw new StoreException(
            StoreException.Problem.NEWER_FORMAT, "store meta has an unknown key");
      }
    }
  }

  /**
   * Encodes the checkpoint record. After the log position and the identity come the log's last and
   * closed timestamps. Then follows the announcement: the outbox sequence and closed timestamp that
   * peers may be sent. The announced resolved timestamp is written last, and only while a prepared
   * transaction holds it before the announced closed one.
   */
  private static Bytes checkpoint(PartitionMetadata metadata) {
    ByteWriter out = new ByteWriter(160);
    out.u64(metadata.applied().term()).u64(metadata.applied().index());
    identity(out, metadata.identity());
    out.hlc(metadata.time().last()).hlc(metadata.time().closed());
    OutboxWatermark announced = metadata.time().announced();
    out.u64(announced.sequence()).hlc(announced.closed());
    out.u64(metadata.outbox().last()).u64(metadata.outbox().trimmed());
    out.u64(metadata.digest().high()).u64(metadata.digest().low());
    if (announced.closed().isAfter(announced.resolved())) {
      out.hlc(announced.resolved());
    }
    return out.toBytes();
  }

  private static Departures departures(KvSnapshot snapshot) throws FormatException {
    Departures departures =
        read(snapshot, DEPARTURES, DepartureCodec::readAll).orElse(Departures.NONE);
    return snapshot.get(ColumnFamily.META, KEEPS_UNDECIDED).isPresent()
        ? departures.keepingUndecided()
        : departures;
  }

  /** Verifies and decodes a part of the metadata; empty if the store has none. */
  private static <T> Optional<T> read(KvSnapshot snapshot, Bytes key, ByteReader.Decoder<T> decoder)
      throws FormatException {
    Optional<Bytes> stored = snapshot.get(ColumnFamily.META, key);
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    ByteReader in = Envelope.open(ColumnFamily.META, new KvEntry(key, stored.get()));
    T part = decoder.read(in);
    in.checkEnd("metadata " + key.at(0));
    return Optional.of(part);
  }

  private static Bytes forgotten(ForgottenDeletions forgotten) {
    ByteWriter out = new ByteWriter(64);
    RecordCodec.context(out, forgotten.context());
    return out.toBytes();
  }

  /**
   * Encodes the lineage record, without the unverified gaps, which have their own key. The first
   * three numbers say how the outbox was renumbered after the last loss. Then come the peer that
   * has changes which this partition lost, and that peer's position. The times of the loss follow
   * only if it is "dated", that is, if more than the position is known.
   */
  private static Bytes lineage(Lineage lineage) {
    ByteWriter out = new ByteWriter(40);
    out.u64(lineage.offset()).u64(lineage.renumbered()).u64(lineage.oldest());
    // No region has the origin 0, so it stands for no loss.
    out.u32(lineage.loss().map(loss -> loss.peer().number()).orElse(0));
    out.u64(lineage.loss().map(Lineage.Loss::position).orElse(0L));
    lineage
        .loss()
        .filter(Lineage.Loss::isDated)
        .ifPresent(loss ->
            out.hlc(loss.since())
                .u8(loss.isTooOld() ? 1 : 0)
                .hlc(loss.skipped().after())
                .hlc(loss.skipped().before()));
    return out.toBytes();
  }

  private static Lineage lineage(ByteReader in) throws FormatException {
    long offset = in.nonNegativeLong("offset");
    long renumbered = in.nonNegativeLong("renumbered");
    long oldest = in.nonNegativeLong("oldest");
    int peer = in.nonNegativeInt("peer");
    long position = in.nonNegativeLong("position");
    boolean isDated = in.remaining() > 0;
    HlcTimestamp since = isDated ? in.hlc() : HlcTimestamp.MIN;
    boolean isTooOld = isDated && in.u8() != 0;
    Lineage.Skipped skipped =
        isDated ? new Lineage.Skipped(in.hlc(), in.hlc()) : Lineage.Skipped.UNKNOWN;
    try {
      Optional<Lineage.Loss> loss =
          peer == 0
              ? Optional.empty()
              : Optional.of(new Lineage.Loss(new Origin(peer), position, since, isTooOld, skipped));
      return new Lineage(offset, renumbered, oldest, loss, List.of());
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("lineage: " + e.getMessage());
    }
  }

  /**
   * Decodes the checkpoint record, and joins it with the parts that have their own keys. The record
   * has neither the freeze of the announcement nor the digest of the sessions, so both are empty in
   * the result.
   */
  private static PartitionMetadata checkpoint(
      KvEntry entry, Lineage lineage, PartitionMetadata.Parts parts) throws FormatException {
    ByteReader in = Envelope.open(ColumnFamily.META, entry);
    try {
      LogPosition applied =
          new LogPosition(in.nonNegativeLong("term"), in.nonNegativeLong("index"));
      Optional<PartitionIdentity> identity = identity(in);
      HlcTimestamp last = in.hlc();
      HlcTimestamp closed = in.hlc();
      long announced = in.nonNegativeLong("announced");
      HlcTimestamp announcedClosed = in.hlc();
      PartitionMetadata.OutboxMarks outbox =
          new PartitionMetadata.OutboxMarks(
              in.nonNegativeLong("outbox last"), in.nonNegativeLong("outbox trimmed"));
      Digest digest = new Digest(in.u64(), in.u64());
      HlcTimestamp resolved = in.remaining() == 0 ? announcedClosed : in.hlc();
      in.checkEnd("checkpoint");
      PartitionMetadata.Time time =
          new PartitionMetadata.Time(
              last, closed, new OutboxWatermark(announced, announcedClosed, resolved, Freeze.NONE));
      return new PartitionMetadata(
          applied, identity, time, outbox, lineage, digest, /* sessionDigest= */ 0, parts);
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("checkpoint: " + e.getMessage());
    }
  }

  /** Writes an identity. An absent one is all zeros, because no region has the origin 0. */
  static void identity(ByteWriter out, Optional<PartitionIdentity> identity) {
    if (identity.isEmpty()) {
      out.u32(0).u32(0).u64(0).varint(0);
      return;
    }
    PartitionIdentity present = identity.get();
    out.origin(present.self().origin()).u32(present.self().partition());
    out.u64(present.layoutVersion()).varint(present.slots().size());
    present.slots().forEach(range -> out.u16(range.first()).u16(range.last()));
  }

  static Optional<PartitionIdentity> identity(ByteReader in) throws FormatException {
    int origin = in.nonNegativeInt("origin");
    int partition = in.nonNegativeInt("partition");
    long layoutVersion = in.nonNegativeLong("layout version");
    List<SlotRange> slots = in.list(4, range -> new SlotRange(range.u16(), range.u16()));
    if (origin == 0) {
      if (partition != 0 || layoutVersion != 0 || !slots.isEmpty()) {
        throw FormatException.malformed("partition identity without an origin");
      }
      return Optional.empty();
    }
    OriginPartition self = new OriginPartition(new Origin(origin), partition);
    return Optional.of(new PartitionIdentity(self, layoutVersion, slots));
  }
}
