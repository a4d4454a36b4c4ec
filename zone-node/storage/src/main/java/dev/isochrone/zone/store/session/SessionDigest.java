package dev.isochrone.zone.store.session;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.Map;

/**
 * A digest over the write sessions of a partition. A session remembers the results of a client's
 * numbered writes, so that a repeated write takes effect only once.
 *
 * <p>The digest is the sum modulo 2^64 of one hash for each session and one for each of its
 * results. The hash is part of the stored format. It detects lost and changed entries, and costs a
 * write about 0.1 µs.
 */
public final class SessionDigest {
  private static final long SESSION = 1;
  private static final long WRITTEN = 2;
  private static final long CONDITION_FAILED = 3;

  private SessionDigest() {}

  /** The contribution of a session with all its results. */
  public static long of(SessionRecord session) {
    long sum = ofSession(session.id(), session.opened(), session.lastUse(), session.floor());
    for (Map.Entry<Long, CachedResult> result : session.results().entrySet()) {
      sum += ofResult(session.id(), result.getKey(), result.getValue());
    }
    return sum;
  }

  /**
   * The contribution of a session without its results.
   *
   * @param floor the session has dropped the results of writes with lower numbers
   */
  public static long ofSession(long id, HlcTimestamp opened, HlcTimestamp lastUse, long floor) {
    long hash = mix(SESSION, id);
    hash = mix(hash, opened.packed());
    hash = mix(hash, lastUse.packed());
    return mix(hash, floor);
  }

  /** The contribution of one result. */
  public static long ofResult(long session, long sequence, CachedResult result) {
    boolean isWritten = result instanceof CachedResult.Written;
    long hash = mix(isWritten ? WRITTEN : CONDITION_FAILED, session);
    hash = mix(hash, sequence);
    hash = mix(hash, result.fingerprint());
    if (result instanceof CachedResult.Written written) {
      hash = mix(hash, written.version().homeEpoch());
      hash = mix(hash, written.version().stamp().at().packed());
      return mix(hash, written.version().stamp().origin().number());
    }
    return mix(hash, ((CachedResult.ConditionFailed) result).mutation());
  }

  /** The finalizer of murmur3_128, over both values. */
  private static long mix(long hash, long value) {
    long mixed = hash ^ value;
    mixed = (mixed ^ (mixed >>> 33)) * 0xFF51_AFD7_ED55_8CCDL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xC4CE_B9FE_1A85_EC53L;
    return mixed ^ (mixed >>> 33);
  }
}
