package dev.isochrone.zone.partition.dedup;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.zone.store.session.CachedResult;
import dev.isochrone.zone.store.session.SessionChanges;
import dev.isochrone.zone.store.session.SessionDigest;
import dev.isochrone.zone.store.session.SessionRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks client sessions of a partition and deduplicates their writes. Only the apply thread may
 * use it. Its state depends only on the applied log entries, so it is equal on all replicas.
 *
 * <p>A client numbers the writes of a session by <b>sequence</b>, and the table caches the result
 * of each. The session's <b>floor</b> is the lowest sequence that may still be answered. It rises
 * as the client confirms answers.
 *
 * <p>Why no write is applied twice: a write is applied only if its sequence has no cached result
 * and is not below the session's floor, and if the session exists or may be created. A result is
 * dropped only when the floor rises above it or when its session ends. A session ends only when the
 * log's time is more than {@link Bounds#idleMax} past its opening. From then on no session with
 * that opening time can be created again, because log time only increases. For this reason, a
 * session's opening time is never renewed.
 */
public final class SessionTable {
  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  /** By last use, then by id, so that a restarted replica has the same order. */
  private static final Comparator<SessionRecord> BY_USE =
      Comparator.comparing(SessionRecord::lastUse).thenComparingLong(SessionRecord::id);

  /**
   * Limits what one partition keeps. All replicas need the same values, because apply depends on
   * them.
   *
   * @param sessionsMax maximum number of sessions; further ones are refused
   * @param resultsPerSessionMax maximum number of results per session; beyond it, the result with
   *     the lowest sequence is dropped
   * @param resultsMax maximum number of results of all sessions; beyond it, new writes in sessions
   *     are refused
   * @param idleMax a session ends when it is idle for longer, and can't be created if it was opened
   *     longer ago. Its opening time may also be ahead of the log's time by this much, because the
   *     clocks of nodes differ
   * @param endedPerEntryMax maximum number of idle sessions that one log entry ends
   */
  public record Bounds(
      int sessionsMax,
      int resultsPerSessionMax,
      int resultsMax,
      Duration idleMax,
      int endedPerEntryMax) {
    public static final Bounds DEFAULT =
        new Bounds(65_536, 4_096, 1 << 20, Duration.ofMinutes(10), 256);

    public Bounds {
      if (sessionsMax < 1
          || resultsPerSessionMax < 1
          || resultsMax < resultsPerSessionMax
          || idleMax.toMillis() < 1
          || endedPerEntryMax < 1) {
        throw new IllegalArgumentException(
            "sessions %s, results %s each and %s in all, idle for %s, ended per entry %s"
                .formatted(
                    sessionsMax, resultsPerSessionMax, resultsMax, idleMax, endedPerEntryMax));
      }
    }
  }

  /** A live session. */
  private static final class Session {
    final long id;
    final HlcTimestamp opened;
    final SessionResults results = new SessionResults();
    HlcTimestamp lastUse;
    long floor;
    boolean isChanged; // Since the last call of takeChanges().
    // What the table's digest contains of this session.
    long ownDigest;
    long resultsDigest;

    Session(SessionRecord from) {
      id = from.id();
      opened = from.opened();
      from.results().forEach(results::add);
      lastUse = from.lastUse();
      floor = from.floor();
    }

    SessionRecord record() {
      return new SessionRecord(id, opened, lastUse, floor, results.toMap());
    }
  }

  private final Bounds bounds;
  private final long idleMillisMax;

  /**
   * Live sessions ordered by {@link #BY_USE}, except for those in {@link #usedByEntry}, which move
   * to the end with the current entry.
   */
  private final Map<Long, Session> live = new LinkedHashMap<>();

  // Sessions used by the current log entry.
  private final List<Session> usedByEntry = new ArrayList<>();
  // Ids of sessions that changed or ended since the last call of takeChanges().
  private final Set<Long> changed = new HashSet<>();
  private int resultCount;
  private long digest;

  /** Restores the sessions of a partition. */
  public SessionTable(Bounds bounds, Collection<SessionRecord> records) {
    this.bounds = bounds;
    this.idleMillisMax = bounds.idleMax().toMillis();
    List<SessionRecord> sorted = new ArrayList<>(records);
    sorted.sort(BY_USE);
    for (SessionRecord session : sorted) {
      Session restored = new Session(session);
      live.put(session.id(), restored);
      resultCount += session.results().size();
      updateDigest(restored);
      session
          .results()
          .forEach((sequence, result) -> addToDigest(restored, sequence, result, /* sign= */ 1));
    }
  }

  /**
   * Decides whether a write may be applied. Creates the session if necessary and marks it as used,
   * whatever the result.
   *
   * @param fingerprint a hash of the write's content
   * @param at the timestamp of the write's log entry; never decreases
   */
  public DedupResult check(SessionSequence write, long fingerprint, HlcTimestamp at) {
    Session session = findLive(write.session(), at);
    if (session == null) {
      Refusal refusal = validateNew(write, at);
      if (refusal != null) {
        return new DedupResult.Refused(refusal);
      }
      session = create(write, at);
    } else if (!session.opened.equals(write.opened())) {
      return refused(RefusalCode.INVALID_REQUEST, "the session's opening time does not match");
    }
    markUsed(session, at);
    raiseFloor(session, write.lowestUnanswered());
    if (write.sequence() < session.floor) {
      return refused(
          RefusalCode.ANSWER_FORGOTTEN,
          "the result of sequence "
              + write.sequence()
              + " was dropped; the lowest kept is "
              + session.floor);
    }
    CachedResult cachedResult = session.results.get(write.sequence());
    if (cachedResult != null) {
      return cachedResult.fingerprint() == fingerprint
          ? new DedupResult.Duplicate(cachedResult)
          : refused(
              RefusalCode.SEQUENCE_REUSED,
              "sequence " + write.sequence() + " was already used by another request");
    }
    return resultCount < bounds.resultsMax()
        ? DedupResult.FirstAttempt.FRESH
        : new DedupResult.Refused(overloaded("cached results"));
  }

  /** Stores the result of a new write; called for the same log entry as {@link #check}. */
  public void recordResult(SessionSequence write, CachedResult result) {
    Session session = live.get(write.session());
    if (session == null || !session.results.add(write.sequence(), result)) {
      throw new IllegalStateException("the session is unknown or the write already has a result");
    }
    resultCount++;
    addToDigest(session, write.sequence(), result, /* sign= */ 1);
    if (session.results.size() > bounds.resultsPerSessionMax()) {
      raiseFloor(session, session.results.firstSequence() + 1);
    }
  }

  /**
   * Whether {@link #check} would find a new write. Changes nothing. A write to several partitions
   * of one log is validated first and applied afterwards, so it uses this method and {@code
   * recordAdmitted}.
   */
  public boolean isFresh(SessionSequence write, HlcTimestamp at) {
    Session session = live.get(write.session());
    return resultCount < bounds.resultsMax()
        && (session == null
            ? validateNew(write, at) == null
            : write.sequence() >= session.floor && session.results.get(write.sequence()) == null);
  }

  /**
   * Stores the result of a write that {@link #isFresh} has admitted, even if the table has reached
   * a limit since. It stores nothing only if {@link #check} refuses that sequence for good, so that
   * a repetition needs no result: the session is unknown and too old to be created, or the sequence
   * is below the floor.
   */
  public void recordAdmitted(SessionSequence write, CachedResult result, HlcTimestamp at) {
    Session found = findLive(write.session(), at);
    if (found != null || !isOld(write.opened(), at)) {
      Session session = found == null ? create(write, at) : found;
      markUsed(session, at);
      raiseFloor(session, write.lowestUnanswered());
      if (write.sequence() >= session.floor) {
        recordResult(write, result);
      }
    }
  }

  /**
   * Drops all results. Their sequences are refused from now on, like those that were confirmed. A
   * region that was failed over needs that: its heir may lack these writes, so a repeated one must
   * not be acknowledged from the cache.
   */
  public void forgetResults() {
    for (Session session : live.values()) {
      if (!session.results.isEmpty()) {
        raiseFloor(session, session.results.lastSequence() + 1);
        updateDigest(session);
        session.isChanged = true;
        changed.add(session.id);
      }
    }
  }

  /**
   * Continues a session of another partition, such as this one's parent in a split, as if the entry
   * with this time had used it.
   */
  public void adopt(SessionRecord record, HlcTimestamp at) {
    Session session =
        new Session(
            new SessionRecord(
                record.id(), record.opened(), HlcTimestamp.MIN, record.floor(), record.results()));
    if (live.putIfAbsent(session.id, session) == null) {
      resultCount += session.results.size();
      record
          .results()
          .forEach((sequence, result) -> addToDigest(session, sequence, result, /* sign= */ 1));
      markUsed(session, at);
    }
  }

  /**
   * Adds the results that a session has in a partition that merges into this one. If this partition
   * does not have the session, it adopts it, unless the session is old. An old one may have ended
   * here, and must not begin again, because its results are gone.
   */
  public void join(SessionRecord other, HlcTimestamp at) {
    Session session = findLive(other.id(), at);
    if (session == null && !isOld(other.opened(), at)) {
      adopt(other, at);
    } else if (session != null && session.opened.equals(other.opened())) {
      other
          .results()
          .forEach((sequence, result) -> {
            if (session.results.add(sequence, result)) {
              resultCount++;
              addToDigest(session, sequence, result, /* sign= */ 1);
            }
          });
      raiseFloor(session, other.floor());
      while (session.results.size() > bounds.resultsPerSessionMax()) {
        raiseFloor(session, session.results.firstSequence() + 1);
      }
      markUsed(session, at);
    }
  }

  /**
   * Ends the old sessions that a partition which merges into this one does not have. They may have
   * ended there, with their results, so a write that it has applied could be applied here once
   * more.
   *
   * @param others the sessions that the merging partition had at this time
   */
  public void endOldExcept(Set<Long> others, HlcTimestamp at) {
    for (Session session : List.copyOf(live.values())) {
      if (isOld(session.opened, at) && !others.contains(session.id)) {
        live.remove(session.id);
        usedByEntry.remove(session);
        onEnded(session);
      }
    }
  }

  /** Whether a session with this opening time can have ended, and can't be created any more. */
  private boolean isOld(HlcTimestamp opened, HlcTimestamp at) {
    return at.millis() - opened.millis() > idleMillisMax;
  }

  /** Completes a log entry with this timestamp, and ends idle sessions. */
  public void endEntry(HlcTimestamp at) {
    usedByEntry.sort(Comparator.comparingLong(session -> session.id));
    for (Session session : usedByEntry) {
      live.remove(session.id);
      live.put(session.id, session);
      updateDigest(session);
    }
    usedByEntry.clear();
    Iterator<Session> byLastUse = live.values().iterator();
    for (int i = 0; i < bounds.endedPerEntryMax() && byLastUse.hasNext(); i++) {
      Session session = byLastUse.next();
      if (!isExpired(session, at)) {
        return;
      }
      byLastUse.remove();
      onEnded(session);
    }
  }

  /**
   * Returns the changes since the last call. Must not be called while an entry is being applied.
   */
  public SessionChanges takeChanges() {
    if (changed.isEmpty()) {
      return SessionChanges.NONE;
    }
    List<SessionRecord> records = new ArrayList<>();
    List<Long> ended = new ArrayList<>();
    for (Long id : changed) {
      Session session = live.get(id);
      if (session == null) {
        ended.add(id);
      } else {
        session.isChanged = false;
        records.add(session.record());
      }
    }
    changed.clear();
    return new SessionChanges(records, ended);
  }

  /**
   * A checksum ({@link SessionDigest}) of all live sessions, as of the last completed entry. Equal
   * on all replicas at the same log position.
   */
  public long digest() {
    return digest;
  }

  /** The number of live sessions. */
  public int size() {
    return live.size();
  }

  private @Nullable Session findLive(long id, HlcTimestamp at) {
    Session session = live.get(id);
    if (session != null && isExpired(session, at)) {
      live.remove(id);
      onEnded(session);
      return null;
    }
    return session;
  }

  /**
   * Whether the session has been idle for too long. If its opening time is ahead of the log's time,
   * idle time counts from the opening.
   */
  private boolean isExpired(Session session, HlcTimestamp at) {
    long since = Math.max(session.lastUse.millis(), session.opened.millis());
    return at.millis() - since > idleMillisMax;
  }

  private @Nullable Refusal validateNew(SessionSequence write, HlcTimestamp at) {
    long age = at.millis() - write.opened().millis();
    if (isOld(write.opened(), at)) {
      return Refusal.of(
          RefusalCode.SESSION_EXPIRED,
          "the session is unknown to this partition and was opened more than "
              + bounds.idleMax().toSeconds()
              + " seconds ago; open a new one");
    }
    if (age < -idleMillisMax) {
      // The clock of one server was wrong, which is no fault of the client.
      return Refusal.later(
          RefusalCode.CLOCK_BEHIND,
          "the session was opened by a node whose clock is "
              + Duration.ofMillis(-age).toSeconds()
              + " s ahead of this partition; open a new one at another node",
          Refusal.RETRY_AFTER_MAX);
    }
    return live.size() < bounds.sessionsMax() ? null : overloaded("sessions");
  }

  private Session create(SessionSequence write, HlcTimestamp at) {
    Session session =
        new Session(
            new SessionRecord(
                write.session(), write.opened(), HlcTimestamp.MIN, 1, new TreeMap<>()));
    live.put(session.id, session);
    markUsed(session, at);
    return session;
  }

  /**
   * Marks a session as used by the entry with this time. Entries have different times, so the
   * session joins {@code usedByEntry} once for each entry. A new or adopted session starts with the
   * last use MIN, so that it joins too.
   */
  private void markUsed(Session session, HlcTimestamp at) {
    if (!session.lastUse.equals(at)) {
      session.lastUse = at;
      usedByEntry.add(session);
    }
    if (!session.isChanged) {
      session.isChanged = true;
      changed.add(session.id);
    }
  }

  private void raiseFloor(Session session, long floor) {
    session.floor = Math.max(session.floor, floor);
    while (!session.results.isEmpty() && session.results.firstSequence() < session.floor) {
      long sequence = session.results.firstSequence();
      resultCount--;
      addToDigest(session, sequence, session.results.removeFirst(), /* sign= */ -1);
    }
  }

  /** Updates the counters for a session that was removed from {@link #live}. */
  private void onEnded(Session session) {
    resultCount -= session.results.size();
    changed.add(session.id);
    digest -= session.ownDigest + session.resultsDigest;
  }

  /** Adds a result to the digest, or removes it if the sign is -1. */
  private void addToDigest(Session session, long sequence, CachedResult result, int sign) {
    long hash = sign * SessionDigest.ofResult(session.id, sequence, result);
    session.resultsDigest += hash;
    digest += hash;
  }

  /** Replaces what the digest contains of the session itself, which every use changes. */
  private void updateDigest(Session session) {
    long hash = SessionDigest.ofSession(session.id, session.opened, session.lastUse, session.floor);
    digest += hash - session.ownDigest;
    session.ownDigest = hash;
  }

  private static DedupResult refused(RefusalCode code, String message) {
    return new DedupResult.Refused(Refusal.of(code, message));
  }

  private static Refusal overloaded(String resource) {
    return Refusal.later(
        RefusalCode.OVERLOADED,
        "the partition has reached its limit of " + resource + "; retry later",
        RETRY_AFTER);
  }
}
