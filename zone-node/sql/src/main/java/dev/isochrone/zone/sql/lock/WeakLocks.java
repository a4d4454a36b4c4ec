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
 * The weak table locks that one owner has taken without a {@link Claim}. Weak modes are those of
 * ordinary reads and writes, and don't conflict with each other. They need no claim while no owner
 * holds or wants a strong mode on the table. Like the fast path of PostgreSQL, they touch nothing
 * that owners share: the node's {@link LockKeeper} looks here only when it votes on a strong
 * request. Thread-safe.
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
   * Moves the modes that the owner holds on a table into its claim on that table. The owner's next
   * request can then pass the queued requests that wait for these modes.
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
