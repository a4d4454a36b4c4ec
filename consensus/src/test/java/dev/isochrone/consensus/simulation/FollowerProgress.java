package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.MemberId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the leader knows about each member's log in the current term, including its own. */
final class FollowerProgress {
  private static final class View {
    private long next;
    private long match = -1;
    private long heardMillis;
  }

  private final Map<MemberId, View> views = new TreeMap<>();

  FollowerProgress(Collection<MemberId> members, long next, long nowMillis) {
    setMembers(members, next, nowMillis);
  }

  /** Keeps what is known of the members that stay. */
  void setMembers(Collection<MemberId> members, long next, long nowMillis) {
    views.keySet().retainAll(members);
    for (MemberId member : members) {
      View view = new View();
      view.next = next;
      view.heardMillis = nowMillis;
      views.putIfAbsent(member, view);
    }
  }

  /** The next index to send to the member. */
  long next(MemberId member) {
    return view(member).next;
  }

  /** The index up to which the member's log is known to be synced and equal to the leader's. */
  long match(MemberId member) {
    return view(member).match;
  }

  void recordContact(MemberId member, long nowMillis) {
    view(member).heardMillis = nowMillis;
  }

  void onMatch(MemberId member, long index) {
    View view = view(member);
    view.match = Math.max(view.match, index);
    view.next = Math.max(view.next, index + 1);
  }

  /** As Ratis, this also goes back before the match, because the member may have an older disk. */
  void onMismatch(MemberId member, long tryAfter) {
    View view = view(member);
    long first = view.next > view.match + 1 ? view.match + 1 : 0;
    view.next = Math.max(first, Math.min(view.next - 1, tryAfter + 1));
  }

  /** The greatest index that a majority has synced. */
  long majorityMatch() {
    long[] matches = views.values().stream().mapToLong(view -> view.match).sorted().toArray();
    return matches[(matches.length - 1) / 2];
  }

  /** The match index of each other member that was heard at or after the given time. */
  SortedMap<MemberId, Long> responsiveSince(long millis, MemberId self) {
    SortedMap<MemberId, Long> matches = new TreeMap<>();
    views.forEach((member, view) -> {
      if (!member.equals(self) && view.heardMillis >= millis) {
        matches.put(member, view.match);
      }
    });
    return matches;
  }

  /**
   * The other members that were not heard since the given time, with the time since their last
   * answer.
   */
  SortedMap<MemberId, Duration> unresponsiveSince(long millis, MemberId self, long now) {
    SortedMap<MemberId, Duration> away = new TreeMap<>();
    views.forEach((member, view) -> {
      if (!member.equals(self) && view.heardMillis < millis) {
        away.put(member, Duration.ofMillis(now - view.heardMillis));
      }
    });
    return away;
  }

  /** Whether a majority was heard at or after the given time. */
  boolean hasMajoritySince(long millis) {
    long count = views.values().stream().filter(view -> view.heardMillis >= millis).count();
    return count > views.size() / 2;
  }

  private View view(MemberId member) {
    View view = views.get(member);
    if (view == null) {
      throw new IllegalArgumentException("no member: " + member);
    }
    return view;
  }
}
