package dev.isochrone.zone.sql.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.syntax.LockMode;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The weak table locks that one owner has taken while their tables had no strong claim. Like the
 * fast path of PostgreSQL, they touch nothing that owners share: the keeper looks here only for a
 * strong request. Thread-safe.
 */
public final class WeakLocks {
  private final TransactionId owner;
  private final LockKeeper keeper;

  @GuardedBy("this") private final Set<NamedLock> held = new HashSet<>();

  public WeakLocks(TransactionId owner, LockKeeper keeper) {
    this.owner = owner;
    this.keeper = keeper;
  }

  /** Returns false if the lock needs a claim. */
  public synchronized boolean tryTake(NamedLock lock) {
    if (lock.mode().isStrong() || keeper.isContended(lock.name())) {
      return false;
    }
    held.add(lock);
    return true;
  }

  public void release(NamedLock lock) {
    if (remove(lock) && keeper.isContended(lock.name())) {
      keeper.onWeakRelease(lock.name());
    }
  }

  private synchronized boolean remove(NamedLock lock) {
    return held.remove(lock);
  }

  /**
   * Moves the modes of a table into its claim, so that a request can pass those who wait for them.
   */
  public void moveTo(OwnClaim own) {
    LockName name = own.get().name();
    for (LockMode mode : claimOn(name).held()) {
      own.change(own.heldWith(mode), Optional.empty());
      release(new NamedLock(name, mode));
    }
  }

  public synchronized List<NamedLock> list() {
    return List.copyOf(held);
  }

  synchronized Claim claimOn(LockName name) {
    Set<LockMode> modes = EnumSet.noneOf(LockMode.class);
    for (LockMode mode : LockMode.values()) {
      if (held.contains(new NamedLock(name, mode))) {
        modes.add(mode);
      }
    }
    return new Claim(owner, name, HlcTimestamp.MIN, modes, Optional.empty(), Set.of());
  }
}
