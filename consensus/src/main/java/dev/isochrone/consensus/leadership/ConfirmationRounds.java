package dev.isochrone.consensus.leadership;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.MemberId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Confirms without clocks that a leader still leads. A round asks members, including the leader
 * itself, for their current term. It succeeds once a majority has reported the leader's term. It
 * begins with the majority that answered first last time, and asks the others only if that is slow
 * or disagrees.
 *
 * <p>A request joins the <em>next</em> round, which starts after the request arrived. Only one
 * round runs at a time; all requests that arrive meanwhile share the following one.
 *
 * <p><b>Why a successful round makes a read linearizable.</b> Let the leader of term T start a
 * round at time s, and let the round succeed. Suppose a leader of a later term had committed an
 * entry before s; let T' be the first later term that had a leader. It was elected before s, by a
 * majority that shares a member m with the majority that reported T (see below). Before m voted in
 * T', its term became T', and terms never decrease. So m reported T before it voted in T', and that
 * report was read after s. Hence the election of T' completed after s: a contradiction. Therefore
 * every entry acknowledged before s was committed in T or an earlier term. Entries of earlier terms
 * precede the first entry of T, which is applied here before {@link #onElected} is called. Entries
 * of T were acknowledged only after they were applied here. So the state applied now contains
 * everything acknowledged before s, and can serve reads that arrived before s. It does not matter
 * whether another leader was elected after s: the read is concurrent with everything that leader
 * committed.
 *
 * <p><b>Why the majorities share a member although members change.</b> The round needs a majority
 * of the members C that the leader's log named last at s, and of both sets while they change. The
 * log of the leader of T' has every entry that was committed in T, the first one included, and no
 * other leader appended anything between T and T'. So it is the beginning of the log of T, and
 * names members C' last. It was elected before s, so C' is not later than C. It is at most one step
 * earlier, because a leader changes the members again only after the last change is committed. Each
 * step adds or removes one member, and majorities of two such neighbours always overlap.
 *
 * <p>The proof requires that each term is read after s, which {@link
 * dev.isochrone.consensus.PeerTermClient} guarantees, and that answers to earlier rounds are
 * ignored, which the round numbers ensure. It does not depend on clocks, pauses or delays.
 *
 * <p>This is a pure state machine: each event returns the actions that the caller must perform. Not
 * thread-safe.
 *
 * @param <W> a waiter for the result of a round
 */
public final class ConfirmationRounds<W> {
  /** An action that the caller must perform, in the given order. */
  public sealed interface Action<W> {
    /** Request the member's current term and report it with {@link #onTermReceived}. */
    record RequestTerm<W>(long round, MemberId member) implements Action<W> {}

    /** Complete the waiters with this result. */
    record CompleteWaiters<W>(List<W> waiters, Confirmation confirmation) implements Action<W> {}
  }

  private static final long NOT_LEADING = -1;

  /**
   * Once in this many rounds, a round is a race: it asks all members at once, to find the fastest
   * ones again.
   */
  static final int ROUNDS_PER_RACE = 64;

  private final Supplier<Membership> newestMembers;
  private final int waitersMax;

  /** The members that the running round has asked, and that have not answered yet. */
  private final Set<MemberId> awaited = new HashSet<>();

  /** The members that the running round asks only if the first ones are slow or behind. */
  private final Set<MemberId> unasked = new TreeSet<>();

  /**
   * The members that have reported the leader's term in the running round. Between rounds, it keeps
   * those of the last round, which the next round asks first.
   */
  private final Set<MemberId> agreeing = new HashSet<>();

  private Membership members = Membership.of(Set.of());
  private long term = NOT_LEADING;
  private long round;
  private boolean running;
  private List<W> currentWaiters = List.of();
  private List<W> nextWaiters = new ArrayList<>();

  /**
   * Creates a state machine for a member that does not lead yet.
   *
   * @param newestMembers the members that this member's log names last, committed or not. Read when
   *     a round starts
   * @param waitersMax maximum number of waiters for the next round; further ones immediately get
   *     NOT_CONFIRMED
   */
  public ConfirmationRounds(Supplier<Membership> newestMembers, int waitersMax) {
    if (waitersMax < 1) {
      throw new IllegalArgumentException("waitersMax must be positive: " + waitersMax);
    }
    this.newestMembers = newestMembers;
    this.waitersMax = waitersMax;
  }

  /** This member leads the term and has applied its first entry. */
  public List<Action<W>> onElected(long newTerm) {
    if (newTerm <= term) {
      throw new IllegalArgumentException(
          "term " + newTerm + " is not later than the current term " + term);
    }
    List<Action<W>> actions = new ArrayList<>();
    failAll(actions);
    term = newTerm;
    return actions;
  }

  /** This member no longer leads the term. Ignored if it already leads a later one. */
  public List<Action<W>> onLeadershipLost(long oldTerm) {
    List<Action<W>> actions = new ArrayList<>();
    if (term != NOT_LEADING && oldTerm >= term) {
      term = NOT_LEADING;
      failAll(actions);
    }
    return actions;
  }

  /** Adds a waiter to the next round, and starts the round if none is running. */
  public List<Action<W>> join(W waiter) {
    List<Action<W>> actions = new ArrayList<>();
    if (term == NOT_LEADING || nextWaiters.size() >= waitersMax) {
      actions.add(new Action.CompleteWaiters<>(List.of(waiter), Confirmation.NOT_CONFIRMED));
      return actions;
    }
    nextWaiters.add(waiter);
    if (!running) {
      startRound(actions);
    }
    return actions;
  }

  /**
   * A member reported its term. Only the first answer of each member in the running round counts.
   */
  public List<Action<W>> onTermReceived(long ofRound, MemberId member, long reportedTerm) {
    List<Action<W>> actions = new ArrayList<>();
    if (!running || ofRound != round || !awaited.remove(member)) {
      return actions;
    }
    if (reportedTerm == term) {
      agreeing.add(member);
    }
    if (reportedTerm > term) {
      finishRound(Confirmation.NOT_CONFIRMED, actions);
    } else if (members.isMajority(agreeing)) {
      finishRound(Confirmation.CONFIRMED, actions);
    } else if (reportedTerm < term && !unasked.isEmpty()) {
      // This member is behind and does not count for the majority, so ask the others now.
      askRest(actions);
      // All asked members have answered, and those that agree are no majority. No member is left to
      // ask here: the first ones were a majority, so one of them was behind, and that has made the
      // branch above ask the rest.
    } else if (awaited.isEmpty()) {
      finishRound(Confirmation.NOT_CONFIRMED, actions);
    }
    return actions;
  }

  /** The number of the running round. The caller watches how long it takes. */
  public OptionalLong runningRound() {
    return running ? OptionalLong.of(round) : OptionalLong.empty();
  }

  /** A round takes longer than healthy members need. Ignored if the round has ended. */
  public List<Action<W>> onSlow(long ofRound) {
    List<Action<W>> actions = new ArrayList<>();
    if (running && ofRound == round) {
      askRest(actions);
    }
    return actions;
  }

  /** The timeout of a round has expired. Ignored if the round has ended. */
  public List<Action<W>> onTimeout(long ofRound) {
    List<Action<W>> actions = new ArrayList<>();
    if (running && ofRound == round) {
      finishRound(Confirmation.NOT_CONFIRMED, actions);
    }
    return actions;
  }

  private void startRound(List<Action<W>> actions) {
    currentWaiters = nextWaiters;
    nextWaiters = new ArrayList<>();
    members = newestMembers.get();
    running = true;
    round++;
    // `agreeing` still has the members of the last round. They are no majority in the first round,
    // after a failed round, or perhaps after a change of members. All members are asked then.
    boolean isRace = round % ROUNDS_PER_RACE == 0 || !members.isMajority(agreeing);
    awaited.clear();
    unasked.clear();
    for (MemberId member : members.all()) {
      if (isRace || agreeing.contains(member)) {
        ask(member, actions);
      } else {
        unasked.add(member);
      }
    }
    agreeing.clear();
  }

  private void askRest(List<Action<W>> actions) {
    unasked.forEach(member -> ask(member, actions));
    unasked.clear();
  }

  private void ask(MemberId member, List<Action<W>> actions) {
    awaited.add(member);
    actions.add(new Action.RequestTerm<>(round, member));
  }

  private void finishRound(Confirmation confirmation, List<Action<W>> actions) {
    running = false;
    actions.add(new Action.CompleteWaiters<>(currentWaiters, confirmation));
    currentWaiters = List.of();
    if (!nextWaiters.isEmpty()) {
      startRound(actions);
    }
  }

  private void failAll(List<Action<W>> actions) {
    running = false;
    List<W> all = new ArrayList<>(currentWaiters);
    all.addAll(nextWaiters);
    currentWaiters = List.of();
    nextWaiters = new ArrayList<>();
    if (!all.isEmpty()) {
      actions.add(new Action.CompleteWaiters<>(all, Confirmation.NOT_CONFIRMED));
    }
  }
}
