package dev.isochrone.zone.store.record;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.session.CachedResult;
import dev.isochrone.zone.store.session.SessionChanges;
import dev.isochrone.zone.store.session.SessionDigest;
import dev.isochrone.zone.store.session.SessionRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes client sessions in a store, one record each, in the column family {@code requests}. A
 * session remembers the answers to its writes by their sequence numbers, so that a repeated write
 * gets the same answer and is not applied again. Its {@code floor} is the sequence below which the
 * answers were dropped.
 *
 * <p>{@code Envelope.seal} adds a format number and a checksum to a record. The store also keeps a
 * <b>digest</b>, a sum over all sessions, which shows if a whole record is missing.
 */
public final class SessionCodec {
  /**
   * The kind of answer to a write that was applied. Each answer is stored with a fingerprint, a
   * hash of the write's content, by which another write under the same sequence is recognised.
   */
  private static final int WRITTEN = 1;

  /** The kind of answer to a write whose condition did not hold. */
  private static final int UNMET = 2;

  /** Sequence, fingerprint, kind, and the shortest result. */
  private static final int ANSWER_BYTES_MIN = 8 + 8 + 1 + 2;

  /**
   * The size of the answer to an applied write: sequence, fingerprint, kind, home epoch and stamp.
   */
  private static final int ANSWER_BYTES = 8 + 8 + 1 + 4 + 12;

  private static final Bytes DIGEST_KEY =
      new ByteWriter(1).u8(ColumnFamily.REQUESTS.number()).toBytes();

  private SessionCodec() {}

  /** Adds the engine changes that store the given session changes. */
  public static void changes(SessionChanges sessions, List<KvChange> changes) {
    for (SessionRecord session : sessions.changed()) {
      changes.add(put(session));
    }
    for (Long ended : sessions.ended()) {
      changes.add(new KvChange.Delete(ColumnFamily.REQUESTS, key(ended)));
    }
  }

  static KvChange.Put put(SessionRecord session) {
    ByteWriter body = new ByteWriter(32 + ANSWER_BYTES * session.results().size());
    body.hlc(session.opened()).hlc(session.lastUse()).u64(session.floor());
    body.varint(session.results().size());
    for (Map.Entry<Long, CachedResult> answer : session.results().entrySet()) {
      body.u64(answer.getKey()).u64(answer.getValue().fingerprint());
      write(body, answer.getValue());
    }
    Bytes key = key(session.id());
    Bytes sealed = Envelope.seal(ColumnFamily.REQUESTS, key, body.toBytes());
    return new KvChange.Put(ColumnFamily.REQUESTS, key, sealed);
  }

  /** Reads all sessions of a snapshot and verifies their checksums. */
  public static List<SessionRecord> read(KvSnapshot snapshot) {
    List<SessionRecord> sessions = new ArrayList<>();
    Iterator<KvEntry> entries = snapshot.from(ColumnFamily.REQUESTS, Bytes.EMPTY);
    try {
      while (entries.hasNext()) {
        sessions.add(read(entries.next()));
      }
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.REQUESTS, e);
    }
    return sessions;
  }

  /** The engine change that stores the digest of all sessions at this position. */
  public static KvChange digest(LogPosition position, long digest) {
    Bytes body =
        new ByteWriter(24).u64(position.term()).u64(position.index()).u64(digest).toBytes();
    return new KvChange.Put(
        ColumnFamily.DIGESTS, DIGEST_KEY, Envelope.seal(ColumnFamily.DIGESTS, DIGEST_KEY, body));
  }

  /**
   * Compares all sessions with their digest, to find missing ones. The digest is ignored if it
   * names another log position: then an older release, which does not update it, has written to the
   * store since.
   *
   * @param position the position of the snapshot
   * @throws StoreException if a session is missing, changed or damaged
   */
  public static void verify(KvSnapshot snapshot, LogPosition position) {
    Optional<Bytes> stored = snapshot.get(ColumnFamily.DIGESTS, DIGEST_KEY);
    // Read the sessions even without a digest, because that verifies their checksums.
    long sum = read(snapshot).stream().mapToLong(SessionDigest::of).sum();
    if (stored.isEmpty()) {
      return;
    }
    try {
      ByteReader in = Envelope.open(ColumnFamily.DIGESTS, new KvEntry(DIGEST_KEY, stored.get()));
      long term = in.u64();
      long index = in.u64();
      long expected = in.u64();
      in.checkEnd("digest");
      boolean isCurrent = term == position.term() && index == position.index();
      if (isCurrent && expected != sum) {
        throw StoreException.damaged(
            ColumnFamily.REQUESTS, "the sessions do not match their digest");
      }
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.DIGESTS, e);
    }
  }

  /** Reads one session and verifies its checksum. */
  public static SessionRecord read(KvEntry entry) throws FormatException {
    ByteReader key = new ByteReader(entry.key());
    long id = key.u64();
    key.checkEnd("session's key");
    ByteReader in = Envelope.open(ColumnFamily.REQUESTS, entry);
    HlcTimestamp opened = in.hlc();
    HlcTimestamp lastUse = in.hlc();
    long floor = in.nonNegativeLong("floor");
    SortedMap<Long, CachedResult> answers = answers(in);
    in.checkEnd("session");
    try {
      return new SessionRecord(id, opened, lastUse, floor, answers);
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("session: " + e.getMessage());
    }
  }

  private static SortedMap<Long, CachedResult> answers(ByteReader in) throws FormatException {
    int count = in.count(ANSWER_BYTES_MIN);
    SortedMap<Long, CachedResult> answers = new TreeMap<>();
    long last = 0;
    for (int i = 0; i < count; i++) {
      long sequence = in.nonNegativeLong("sequence");
      if (sequence <= last) {
        throw FormatException.malformed("answers out of order");
      }
      last = sequence;
      answers.put(sequence, answer(in));
    }
    return answers;
  }

  private static CachedResult answer(ByteReader in) throws FormatException {
    long fingerprint = in.u64();
    int kind = in.u8();
    return switch (kind) {
      case WRITTEN ->
          new CachedResult.Written(
              fingerprint, new Version(in.nonNegativeInt("home epoch"), in.stamp()));
      case UNMET -> new CachedResult.ConditionFailed(fingerprint, in.u16());
      default -> throw new FormatException(Problem.NEWER_FORMAT, "answer of kind " + kind);
    };
  }

  private static void write(ByteWriter out, CachedResult answer) {
    if (answer instanceof CachedResult.Written written) {
      out.u8(WRITTEN).u32(written.version().homeEpoch()).stamp(written.version().stamp());
    } else if (answer instanceof CachedResult.ConditionFailed conditionFailed) {
      out.u8(UNMET).u16(conditionFailed.mutation());
    } else {
      throw new AssertionError(answer);
    }
  }

  private static Bytes key(long session) {
    return new ByteWriter(8).u64(session).toBytes();
  }
}
