package dev.isochrone.zone.sql.lock;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.syntax.LockMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The gateway's side of the protocol for table and advisory locks. A {@link Claim} says what one
 * owner holds and wants of one lock. This class sends the claims of its node to their
 * <b>keepers</b>, the nodes that store claims and vote on requests, and counts the votes.
 *
 * <p>A lock passes these calls:
 *
 * <ol>
 *   <li>{@code ask} sends a <b>bid</b>: a request that the owner may take if no keeper objects.
 *   <li>{@link #take} turns a bid without objections into a held mode.
 *   <li>{@code renew} publishes the claim again each second, so that the keepers don't forget it.
 *   <li>{@link #keepOnly} releases modes, or withdraws the request.
 * </ol>
 *
 * <p>Ordinary reads and writes take <b>weak</b> modes, which need only this node's keeper. All
 * other modes are <b>strong</b>. So a strong request for a table must ask every node that may have
 * weak locks: the nodes of the table's homes, and its <b>guests</b>, which use the table from other
 * regions. A claim <b>concerns</b> these nodes. It needs a <b>quorum</b>, which for a table is a
 * majority of each home, and <b>skips</b> the other nodes if they are silent. A claim that has
 * skipped a node is a <b>fence</b>: leaders refuse that node's writes to the table. That is
 * unrelated to the fence of a home version.
 *
 * <p>One thread at a time may change a claim. Thread-safe; never blocks.
 */
public final class Claims {
  private static final int CLAIMS_PER_CALL_MAX = 2_000;
  private static final Duration SILENCE_MIN = Duration.ofSeconds(1);

  /**
   * The longest time in which the votes on one request may be collected. Over a longer time, the
   * majority of keepers that knows a conflicting lock could shift between the votes.
   *
   * <p>An owner relies on a keeper for {@code LEASE} after a renewal, and the keeper keeps the
   * claim for the longer {@code EXPIRY}. So the quorum on which another owner relies when a round
   * begins keeps that owner's claim at least for the difference. Any quorum of votes from within
   * that time includes one of those keepers.
   */
  private static final Duration ROUND_MAX = LockKeeper.EXPIRY.minus(OwnClaim.LEASE);

  private final LockEnvironment cluster;
  private final LockKeeper local;
  private final AtomicLong lastVersion = new AtomicLong();

  /** The claims that hold or want a strong mode, and so must be renewed. */
  private final Set<OwnClaim> strong = ConcurrentHashMap.newKeySet();

  private final Queue<MissedRelease> missed = new ConcurrentLinkedQueue<>();

  /**
   * The nodes for which a request has waited in vain. Later requests don't wait for such a node
   * until it answers again.
   */
  private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();

  /** The homes that each table had when this node became its guest. */
  private final Map<LockName, Set<Region>> visited = new ConcurrentHashMap<>();

  /**
   * A release that a keeper has not confirmed. It is sent again until the keeper would have
   * forgotten the claim anyway.
   */
  private record MissedRelease(NodeId keeper, Claim claim, TimeLimit expiry) {}

  /**
   * The answers of the keepers to one request.
   *
   * @param vote all their votes, combined
   * @param accepting the keepers that count as having the claim, if the owner takes the mode
   * @param lease how long the owner may rely on these keepers without a renewal
   */
  public record Round(Vote vote, Set<NodeId> accepting, TimeLimit lease) {}

  public Claims(LockEnvironment cluster, LockKeeper local) {
    this.cluster = cluster;
    this.local = local;
  }

  /** An empty claim. */
  public OwnClaim create(TransactionId owner, LockName name) {
    return new OwnClaim(cluster, local, this::nextTime, owner, name);
  }

  /** Returns the present time, but always a later one than any earlier call has returned. */
  public HlcTimestamp nextTime() {
    return new HlcTimestamp(
        lastVersion.accumulateAndGet(
            cluster.now().packed(), (last, now) -> Math.max(last + 1, now)));
  }

  /**
   * Makes this node a guest of a table, unless it is in one of the table's homes or is a guest
   * already. The nodes of the homes note the guest, and answer with the table's strong claims. So a
   * strong request either waits for this node's vote, or is known here. Completes with false if no
   * home has answered with a majority.
   */
  public CompletableFuture<Boolean> visit(LockName table, Set<Region> homes) {
    Set<NodeId> keepers = new HashSet<>();
    homes.forEach(home -> keepers.addAll(cluster.regions().getOrDefault(home, Set.of())));
    if (keepers.isEmpty() || keepers.contains(cluster.self()) || homes.equals(visited.get(table))) {
      return CompletableFuture.completedFuture(true);
    }
    var _ = local.visit(cluster.self(), table);
    Predicate<Map<NodeId, List<Claim>>> isEnough =
        answers -> Iterables.any(homes, home -> cluster.isMajority(answers.keySet(), home));
    return gather(keepers, keeper -> peer(keeper).visit(cluster.self(), table), isEnough)
        .thenApply(answers -> {
          answers.values().forEach(local::learn);
          boolean isGuest = isEnough.test(answers);
          if (isGuest) {
            visited.put(table, homes);
          }
          return isGuest;
        });
  }

  /** Lets this node learn the fences of its region. False if no majority has answered. */
  public CompletableFuture<Boolean> collectFences() {
    Set<NodeId> region = cluster.neighbors();
    Predicate<Map<NodeId, List<Claim>>> isEnough = answers -> answers.size() > region.size() / 2;
    return gather(region, node -> local.copyFences(peer(node)), isEnough).thenApply(isEnough::test);
  }

  /**
   * Sends a request to the lock's keepers, and collects their votes. The request stays in the claim
   * until {@link #take} or {@link #keepOnly}.
   *
   * @param patience how long a keeper waits for the request's obstacles to go before it votes
   */
  public CompletableFuture<Round> ask(OwnClaim own, Claim.Request request, Duration patience) {
    own.change(own.get().held(), Optional.of(request));
    Claim claim = own.get();
    TimeLimit lease = in(OwnClaim.LEASE);
    // Only this node's keeper decides on a weak mode. No other keeper can name further blockers, so
    // its vote counts as valid.
    if (!request.mode().isStrong()) {
      return local
          .ask(claim, patience)
          .thenApply(vote ->
              new Round(
                  new Vote(
                      vote.orElseThrow().blockers(),
                      vote.orElseThrow().areHolders(),
                      /* isValid= */ true,
                      Set.of()),
                  Set.of(),
                  lease));
    }
    strong.add(own);
    TimeLimit end = in(ROUND_MAX);
    return gather(
            own.keepers(),
            keeper -> askKeeper(keeper, claim, patience),
            votes -> isDecided(own, votes))
        .thenApply(votes -> {
          votes.values().forEach(vote -> own.addGuests(vote.guests()));
          return new Round(
              count(own, Maps.filterKeys(votes, own::concerns), end), accepting(own, votes), lease);
        });
  }

  private CompletableFuture<Optional<Vote>> askKeeper(
      NodeId keeper, Claim claim, Duration patience) {
    TimeLimit slow = in(SILENCE_MIN);
    return peer(keeper)
        .ask(claim, patience)
        .thenApply(vote -> {
          if (vote.isEmpty() && slow.isExpired()) {
            silent.add(keeper);
          } else if (vote.isPresent()) {
            silent.remove(keeper);
          }
          return vote;
        });
  }

  /**
   * Whether these votes are enough. A table needs a quorum, and the vote of each node that may have
   * weak locks and is not silent. An advisory lock needs a quorum that reports it free, or a quorum
   * that reports blockers.
   */
  private boolean isDecided(OwnClaim own, Map<NodeId, Vote> votes) {
    if (own.get().name().isTable()) {
      return own.isQuorum(votes.keySet())
          && votes.keySet().containsAll(awaitedOf(concerned(own, votes)));
    }
    return own.isQuorum(voters(votes, Vote::isFree))
        || own.isQuorum(voters(votes, vote -> !vote.blockers().isEmpty()));
  }

  /**
   * The nodes whose votes a request for a table needs: those that the claim concerns already, and
   * the guests that these votes name. A node that becomes a guest later need not vote, because it
   * learns the bid from the majority that gave these votes.
   */
  private static Set<NodeId> concerned(OwnClaim own, Map<NodeId, Vote> votes) {
    return Sets.filter(
        own.keepers(),
        node ->
            own.concerns(node)
                || Iterables.any(votes.values(), vote -> vote.guests().contains(node)));
  }

  /**
   * The keepers that count as having the claim. For a table, these are all nodes except those whose
   * vote was needed and is missing. A node that the claim does not concern counts, because it
   * learns the claim when it becomes a guest, before it uses the table. For an advisory lock, they
   * are the keepers that have reported it free.
   */
  private static Set<NodeId> accepting(OwnClaim own, Map<NodeId, Vote> votes) {
    return own.get().name().isTable()
        ? Set.copyOf(
            Sets.filter(own.keepers(), node -> votes.containsKey(node) || !own.concerns(node)))
        : voters(votes, Vote::isFree);
  }

  /**
   * Those of the nodes that are worth waiting for: this node, and all that are neither silent nor
   * failed over.
   */
  private Set<NodeId> awaitedOf(Set<NodeId> nodes) {
    return Sets.filter(
        nodes,
        node ->
            node.equals(cluster.self()) || !(silent.contains(node) || cluster.isFailedOver(node)));
  }

  /**
   * Combines the votes into one, which is valid if a quorum has reported the lock free in time. For
   * an advisory lock, such a quorum overrules the other keepers. For a table, a single keeper can
   * block the request, because a weak lock is known only to its gateway. If any vote names owners
   * that hold the lock, the result leaves out the blockers that only wait.
   */
  private static Vote count(OwnClaim own, Map<NodeId, Vote> votes, TimeLimit end) {
    boolean isValid = !end.isExpired() && own.isQuorum(voters(votes, Vote::isFree));
    boolean areHolders = votes.values().stream().anyMatch(Vote::areHolders);
    return new Vote(
        isValid && !own.get().name().isTable()
            ? List.of()
            : votes.values().stream()
                .filter(vote -> vote.areHolders() == areHolders)
                .flatMap(vote -> vote.blockers().stream())
                .distinct()
                .toList(),
        areHolders,
        isValid,
        Set.of());
  }

  private static Set<NodeId> voters(Map<NodeId, Vote> votes, Predicate<Vote> isCounted) {
    return Maps.filterValues(votes, isCounted::test).keySet();
  }

  /**
   * Turns a bid that the keepers have reported free into a held mode. If the claim has skipped
   * nodes, the result waits for the keepers, and is false unless a quorum has stored the claim as a
   * fence. Otherwise it is true at once.
   */
  public CompletableFuture<Boolean> take(OwnClaim own, LockMode mode, Round bid) {
    if (mode.isStrong()) {
      own.onAccepted(bid.accepting(), bid.lease());
    }
    own.change(own.heldWith(mode), Optional.empty());
    Claim claim = own.get();
    // The keepers need not hear of a table lock now: the bid that they have excludes as much as the
    // held mode, and most table locks end before their first renewal. A weak claim is never sent.
    // An advisory lock is sent at once, but only a fence waits for the answers.
    if (!claim.isStrong() || (claim.name().isTable() && claim.skipped().isEmpty())) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> isStored =
        publishAlike(List.of(own)).thenApply(receipts -> own.isQuorum(receipts.keySet()));
    return own.get().skipped().isEmpty() ? CompletableFuture.completedFuture(true) : isStored;
  }

  /**
   * Reduces each claim to the given modes: it withdraws the request, and releases all other modes.
   * Completes when enough keepers have answered that a new bid would not meet the released modes.
   */
  public CompletableFuture<?> keepOnly(Map<OwnClaim, Set<LockMode>> kept) {
    List<OwnClaim> published = new ArrayList<>();
    kept.forEach((own, modes) -> {
      if (own.get().isStrong()) {
        published.add(own);
      }
      own.change(modes, Optional.empty());
    });
    for (OwnClaim own : published) {
      if (!own.get().isStrong()) {
        strong.remove(own);
      }
    }
    return publish(published);
  }

  /**
   * Renews the strong claims, repeats the releases that keepers have missed, and tests whether
   * silent nodes answer again. Call it once a second.
   */
  public void renew() {
    silent.retainAll(cluster.nodes());
    silent.forEach(this::probe);
    strong.forEach(OwnClaim::skipSilent);
    var _ = publish(strong.stream().filter(own -> !own.isLost()).toList());
    ListMultimap<NodeId, MissedRelease> byKeeper = ArrayListMultimap.create();
    for (MissedRelease next = missed.poll(); next != null; next = missed.poll()) {
      if (!next.expiry().isExpired()) {
        byKeeper.put(next.keeper(), next);
      }
    }
    for (NodeId keeper : byKeeper.keySet()) {
      Lists.partition(byKeeper.get(keeper), CLAIMS_PER_CALL_MAX)
          .forEach(some -> repeat(keeper, some));
    }
  }

  private void probe(NodeId node) {
    var _ =
        peer(node)
            .publish(List.of())
            .thenAccept(answer -> answer.ifPresent(any -> silent.remove(node)));
  }

  private void repeat(NodeId keeper, List<MissedRelease> releases) {
    var _ =
        peer(keeper)
            .publish(Lists.transform(releases, MissedRelease::claim))
            .thenAccept(answer -> missed.addAll(answer.isEmpty() ? releases : List.of()));
  }

  private CompletableFuture<?> publish(List<OwnClaim> all) {
    if (all.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    return CompletableFuture.allOf(
        all.stream()
            .collect(Collectors.partitioningBy(own -> own.get().name().isTable()))
            .values()
            .stream()
            .flatMap(ofOneKind -> Lists.partition(ofOneKind, CLAIMS_PER_CALL_MAX).stream())
            .map(this::publishAlike)
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Publishes claims that have the same keepers: all are on tables, or all are advisory. The first
   * claim stands for all in deciding which nodes to wait for.
   *
   * <p>Advisory claims wait for a quorum. Claims on tables wait for the nodes that they concern,
   * including the guests that the receipts name. Nodes that are silent, failed over or skipped are
   * not awaited, unless they are "informed": their lease still runs, so they certainly still have
   * the claim.
   */
  private CompletableFuture<Map<NodeId, Receipt>> publishAlike(List<OwnClaim> some) {
    OwnClaim first = some.get(0);
    Set<NodeId> awaited =
        Sets.union(
            Sets.difference(awaitedOf(first.keepers()), first.get().skipped()), first.informed());
    TimeLimit lease = in(OwnClaim.LEASE);
    return gather(
        first.keepers(),
        keeper -> publishTo(keeper, some, lease),
        answers ->
            first.get().name().isTable()
                ? answers
                    .keySet()
                    .containsAll(Sets.filter(awaited, node -> concerns(node, some, answers)))
                : first.isQuorum(answers.keySet()));
  }

  private static boolean concerns(NodeId node, List<OwnClaim> some, Map<NodeId, Receipt> receipts) {
    return Iterables.any(some, own -> own.concerns(node))
        || Iterables.any(receipts.values(), receipt -> receipt.guests().contains(node));
  }

  /**
   * Sends the claims to one keeper. A receipt renews that keeper's lease for each claim that holds
   * a strong mode. Without a receipt, an empty claim, which is a complete release, is queued to be
   * sent again.
   */
  private CompletableFuture<Optional<Receipt>> publishTo(
      NodeId keeper, List<OwnClaim> some, TimeLimit lease) {
    List<Claim> sent = some.stream().map(own -> own.get().forOthers()).toList();
    return peer(keeper)
        .publish(sent)
        .thenApply(receipt -> {
          for (int i = 0; i < sent.size(); i++) {
            Claim claim = sent.get(i);
            if (receipt.isEmpty() && claim.isEmpty()) {
              missed.add(new MissedRelease(keeper, claim, in(LockKeeper.EXPIRY)));
            } else if (receipt.isPresent() && claim.holdsStrong()) {
              some.get(i).onRenewed(keeper, lease, receipt.get().isHome());
            }
          }
          return receipt;
        });
  }

  /**
   * Calls all nodes. Completes with the answers so far when these are enough, or no more will come.
   */
  private static <T> CompletableFuture<Map<NodeId, T>> gather(
      Set<NodeId> nodes,
      Function<NodeId, CompletableFuture<Optional<T>>> call,
      Predicate<Map<NodeId, T>> isEnough) {
    Map<NodeId, T> answers = new ConcurrentHashMap<>();
    CompletableFuture<Map<NodeId, T>> result = new CompletableFuture<>();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (NodeId node : nodes) {
      calls.add(
          call.apply(node)
              .thenAccept(answer -> {
                answer.ifPresent(value -> answers.put(node, value));
                Map<NodeId, T> soFar = new HashMap<>(answers);
                if (!result.isDone() && isEnough.test(soFar)) {
                  result.complete(soFar);
                }
              }));
    }
    var _ =
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
            .whenComplete((any, failure) -> result.complete(answers));
    return result;
  }

  private LockPeer peer(NodeId node) {
    return node.equals(cluster.self()) ? local : cluster.peer(node);
  }

  private TimeLimit in(Duration time) {
    return TimeLimit.in(time, cluster.ticker());
  }
}
