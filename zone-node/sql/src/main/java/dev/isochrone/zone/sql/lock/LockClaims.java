package dev.isochrone.zone.sql.lock;

import com.google.common.collect.Lists;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.syntax.LockMode;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The claims on one table lock or advisory lock at one keeper, a node that votes on requests for
 * the lock. This class decides what is in a request's way.
 *
 * <p>A request is either a <b>bid</b>, which gets the lock at once if no keeper objects, or waits
 * in the queue. Its <b>obstacles</b> are the claims of other owners that hold a conflicting mode,
 * bid for one, or wait for one further ahead in the queue. The keeper delays its vote until the
 * request is <b>decided</b>: it has no obstacle, or it is a bid that has certainly failed.
 *
 * <p>The <b>weak</b> modes are those of ordinary reads and writes, up to {@code ROW EXCLUSIVE}. All
 * others are <b>strong</b>. Not thread-safe.
 */
final class LockClaims {
  private static final Comparator<Claim> QUEUE_ORDER =
      Comparator.comparing((Claim claim) -> requestOf(claim).since()).thenComparing(Claim::owner);

  /**
   * The claims with only weak modes, which don't conflict with each other. They are apart from the
   * strong ones so that an ordinary statement need not look at them.
   */
  private final Map<TransactionId, Claim> weak = new HashMap<>();

  private final Map<TransactionId, Claim> strong = new LinkedHashMap<>();
  private final Map<TransactionId, Question> questions = new HashMap<>();

  /**
   * The weak locks that this node's owners have taken without a claim, on any table. {@code weakOn}
   * turns them into claims, so that they are obstacles for strong requests all the same.
   */
  private final Collection<WeakLocks> unclaimed;

  /** A request whose vote is delayed until it is decided. */
  private record Question(Claim claim, CompletableFuture<Boolean> decided) {}

  LockClaims(Collection<WeakLocks> unclaimed) {
    this.unclaimed = unclaimed;
  }

  void put(Claim claim) {
    if (claim.isStrong()) {
      weak.remove(claim.owner());
      strong.put(claim.owner(), claim);
    } else {
      remove(claim.owner());
      if (!claim.isEmpty()) {
        weak.put(claim.owner(), claim);
      }
    }
  }

  void remove(TransactionId owner) {
    weak.remove(owner);
    strong.remove(owner);
  }

  boolean isEmpty() {
    return weak.isEmpty() && strong.isEmpty();
  }

  Collection<Claim> strong() {
    return strong.values();
  }

  /**
   * The future is done if the request is decided. Otherwise {@link #takeDecided} returns it later.
   */
  CompletableFuture<Boolean> await(Claim claim) {
    if (isDecided(claim)) {
      return CompletableFuture.completedFuture(true);
    }
    Question question = new Question(claim, new CompletableFuture<>());
    questions.put(claim.owner(), question);
    return question.decided();
  }

  /**
   * Removes the requests that are decided by now or have timed out, and returns their futures. The
   * caller completes these futures outside its monitor.
   */
  List<CompletableFuture<Boolean>> takeDecided() {
    if (questions.isEmpty()) {
      return List.of();
    }
    List<Question> decided =
        questions.values().stream()
            .filter(each -> each.decided().isDone() || isDecided(each.claim()))
            .toList();
    decided.forEach(each -> questions.remove(each.claim().owner()));
    return Lists.transform(decided, Question::decided);
  }

  /**
   * Whether the request has no obstacle, or is a bid that has certainly failed. A bid has failed if
   * an obstacle holds a conflicting mode, or is ahead of it in the queue.
   *
   * <p>Suppose that A and then B bid for conflicting modes. B fails at once, because A is ahead of
   * it. A stays undecided, because B may have got the lock before A's bid arrived. A waits until
   * B's claim changes: if B withdraws its bid, A has no obstacle, and if B holds the lock, A has
   * failed.
   */
  private boolean isDecided(Claim claim) {
    return obstacles(claim).findAny().isEmpty()
        || (requestOf(claim).isBid()
            && obstacles(claim).anyMatch(other -> holds(other, claim) || isAhead(other, claim)));
  }

  /**
   * Returns the keeper's vote on a request. It names all owners that hold a conflicting mode, or
   * else the first request that is in the way.
   *
   * @param isValid false if the keeper may lack claims, as after a restart; passed on in the vote
   * @param guests the nodes outside the table's homes that may hold weak locks on it; passed on too
   */
  Vote vote(Claim claim, boolean isValid, Set<NodeId> guests) {
    List<TransactionId> holders =
        obstacles(claim).filter(other -> holds(other, claim)).map(Claim::owner).toList();
    List<TransactionId> blockers =
        holders.isEmpty()
            ? obstacles(claim).min(QUEUE_ORDER).map(Claim::owner).stream().toList()
            : holders;
    return new Vote(blockers, !holders.isEmpty(), isValid, guests);
  }

  /**
   * The claims of other owners that are in the way of this request. Weak claims conflict only with
   * strong modes, so they are searched only for a strong request for a table.
   */
  private Stream<Claim> obstacles(Claim claim) {
    LockMode mode = requestOf(claim).mode();
    return Stream.concat(
            strong.values().stream(),
            mode.isStrong() && claim.name().isTable() ? weakOn(claim.name()) : Stream.empty())
        .filter(other -> !other.owner().equals(claim.owner()))
        .filter(other -> holds(other, claim) || competes(other, claim));
  }

  private Stream<Claim> weakOn(LockName table) {
    return Stream.concat(
        weak.values().stream(), unclaimed.stream().map(each -> each.claimOn(table)));
  }

  /** Whether {@code other} holds a mode that conflicts with the request of {@code claim}. */
  private static boolean holds(Claim other, Claim claim) {
    return other.excludes(requestOf(claim).mode());
  }

  /**
   * Whether {@code other} wants a conflicting mode, and either bids for it or is ahead in the
   * queue.
   */
  private static boolean competes(Claim other, Claim claim) {
    return other.request().isPresent()
        && requestOf(other).mode().conflictsWith(requestOf(claim).mode())
        && (requestOf(other).isBid() || isAhead(other, claim));
  }

  /**
   * Whether {@code other} comes before {@code claim} in the queue. It does not if it wants a mode
   * that conflicts with one which {@code claim} holds already. {@code other} then waits for the
   * owner of {@code claim}, and if that owner queued behind it, each would wait for the other.
   */
  private static boolean isAhead(Claim other, Claim claim) {
    return QUEUE_ORDER.compare(other, claim) < 0 && !claim.excludes(requestOf(other).mode());
  }

  private static Claim.Request requestOf(Claim claim) {
    return claim.request().orElseThrow();
  }
}
