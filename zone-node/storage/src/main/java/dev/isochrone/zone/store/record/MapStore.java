package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Reads and writes a sorted map in one column family of a partition's storage engine. The maps are
 * small parts of the partition's metadata, and are read whole. Each value is stored in an {@code
 * Envelope}, which adds a format number and a checksum.
 */
record MapStore<K extends Comparable<K>, V>(
    ColumnFamily family, EntryCodec<K> keys, EntryCodec<V> values) {
  /** How far this partition has applied the changes of each partition of other regions. */
  static final MapStore<OriginPartition, Cursor> CURSORS =
      new MapStore<>(
          ColumnFamily.CURSORS,
          new EntryCodec<OriginPartition>((out, key) -> key.write(out), OriginPartition::read),
          new EntryCodec<Cursor>(MapStore::write, MapStore::readCursor));

  /** How far each other region has acknowledged this partition's outbox. */
  static final MapStore<Origin, PeerProgress> PEERS =
      new MapStore<>(
          ColumnFamily.PEERS,
          new EntryCodec<Origin>((out, key) -> out.origin(key), ByteReader::origin),
          new EntryCodec<PeerProgress>(MapStore::write, MapStore::readPeer));

  /** The routing rule of each table, by table id. */
  static final MapStore<Integer, ActiveRule> RULES =
      new MapStore<>(
          ColumnFamily.RULES,
          new EntryCodec<Integer>((out, key) -> out.u32(key), in -> in.nonNegativeInt("table id")),
          new EntryCodec<ActiveRule>(RuleCodec::write, RuleCodec::read));

  /** The number of live rows, by table and by the origin of their newest versions. */
  static final MapStore<RowCountKey, Long> COUNTS =
      new MapStore<>(
          ColumnFamily.COUNTS,
          new EntryCodec<RowCountKey>(
              (out, key) -> out.u32(key.tableId()).origin(key.origin()),
              in -> new RowCountKey(in.nonNegativeInt("table id"), in.origin())),
          new EntryCodec<Long>(
              (out, rows) -> out.u64(rows), in -> in.nonNegativeLong("live rows")));

  /** A flag in the stored byte of a peer's state: replication to the peer is paused. */
  private static final int PAUSED = 0x10;

  /**
   * A flag in the same byte: the peer is getting a copy of all rows, and the progress of that copy
   * is stored after the other fields.
   */
  private static final int HAS_COPY = 0x20;

  /** Encodes the keys or the values of a map. */
  record EntryCodec<T>(BiConsumer<ByteWriter, T> writer, ByteReader.Decoder<T> reader) {
    Bytes encode(T value) {
      ByteWriter out = new ByteWriter();
      writer.accept(out, value);
      return out.toBytes();
    }

    T decode(ByteReader in) throws FormatException {
      T value = reader.read(in);
      in.checkEnd("key or value");
      return value;
    }
  }

  /** Adds the engine changes that turn the stored map {@code from} into {@code to}. */
  void changes(SortedMap<K, V> from, SortedMap<K, V> to, List<KvChange> changes) {
    to.forEach((key, value) -> {
      if (!value.equals(from.get(key))) {
        Bytes encoded = keys.encode(key);
        Bytes sealed = Envelope.seal(family, encoded, values.encode(value));
        changes.add(new KvChange.Put(family, encoded, sealed));
      }
    });
    for (K key : from.keySet()) {
      if (!to.containsKey(key)) {
        changes.add(new KvChange.Delete(family, keys.encode(key)));
      }
    }
  }

  SortedMap<K, V> read(KvSnapshot snapshot) {
    SortedMap<K, V> map = new TreeMap<>();
    Iterator<KvEntry> entries = snapshot.from(family, Bytes.EMPTY);
    while (entries.hasNext()) {
      KvEntry entry = entries.next();
      try {
        K key = keys.decode(new ByteReader(entry.key()));
        map.put(key, values.decode(Envelope.open(family, entry)));
      } catch (FormatException e) {
        throw StoreException.damaged(family, e);
      }
    }
    return map;
  }

  private static void write(ByteWriter out, Cursor cursor) {
    out.u64(cursor.sequence()).hlc(cursor.frontier());
    out.u64(cursor.layoutVersion()).u32(cursor.partitions()).u64(cursor.settled());
    boolean hasResolved = cursor.frontier().isAfter(cursor.resolved());
    boolean hasUnverified = hasResolved || !cursor.isVerified();
    // The remaining fields are optional, and known by their order: the freezes, unverifiedAfter,
    // and resolved. So each is also written if a later one is. A missing field has its default: no
    // freezes, verified, and resolved equal to the frontier.
    if (cursor.heardFreeze() > 0 || hasUnverified) { // Version 0.1.0 can't read these.
      cursor.freezes().awaited().write(out.u32(cursor.heardFreeze()));
      cursor.freezes().received().write(out);
    }
    if (hasUnverified) {
      out.hlc(cursor.unverifiedAfter());
    }
    if (hasResolved) {
      out.hlc(cursor.resolved());
    }
  }

  private static Cursor readCursor(ByteReader in) throws FormatException {
    long sequence = in.nonNegativeLong("sequence");
    HlcTimestamp frontier = in.hlc();
    long layoutVersion = in.nonNegativeLong("layout version");
    int partitions = in.nonNegativeInt("origin partitions");
    long settled = in.nonNegativeLong("settled");
    Cursor.Freezes freezes =
        in.remaining() == 0
            ? Cursor.Freezes.NONE
            : new Cursor.Freezes(
                in.nonNegativeInt("heard freeze"), Freeze.read(in), Freeze.read(in));
    HlcTimestamp unverifiedAfter = in.remaining() == 0 ? HlcTimestamp.MAX : in.hlc();
    HlcTimestamp resolved = in.remaining() == 0 ? frontier : in.hlc();
    return new Cursor(
        sequence, frontier, resolved, layoutVersion, partitions, settled, freezes, unverifiedAfter);
  }

  private static void write(ByteWriter out, PeerProgress peer) {
    int flags = (peer.paused() ? PAUSED : 0) | (peer.copy().isPresent() ? HAS_COPY : 0);
    out.u8(peer.state().number() | flags).u64(peer.acknowledged());
    peer.copy()
        .ifPresent(
            copy -> out.u64(copy.begin()).u64(copy.end()).bytes(copy.copied()).u64(copy.rows()));
  }

  private static PeerProgress readPeer(ByteReader in) throws FormatException {
    int number = in.u8();
    return new PeerProgress(
        peerState(number & ~(PAUSED | HAS_COPY)),
        in.nonNegativeLong("acknowledged"),
        (number & PAUSED) != 0,
        (number & HAS_COPY) == 0 ? Optional.empty() : Optional.of(readCopy(in)));
  }

  private static PeerProgress.Copy readCopy(ByteReader in) throws FormatException {
    long begin = in.nonNegativeLong("begin of a copy");
    long end = in.nonNegativeLong("end of a copy");
    if (end < begin) {
      throw FormatException.malformed("a copy from " + begin + " to " + end);
    }
    return new PeerProgress.Copy(begin, end, in.bytes(), in.nonNegativeLong("copied rows"));
  }

  private static PeerProgress.State peerState(int number) throws FormatException {
    return Arrays.stream(PeerProgress.State.values())
        .filter(state -> state.number() == number)
        .findAny()
        .orElseThrow(() -> new FormatException(Problem.NEWER_FORMAT, "peer state " + number));
  }
}
