package dev.isochrone.region.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Controller a leads, b follows, and c may have lost its disk. */
class DirectoryMembersTest {
  private static final List<NodeId> CONTROLLERS = ids("a", "b", "c");
  private static final List<NodeId> WITH_LATER_DISK = ids("a", "b", "c", "c-disk2");

  private final DirectoryMembers members = new DirectoryMembers("region");

  /** Each leader counts silence from its election, and a busy machine causes many elections. */
  @Test
  void advance_recentlyElectedLeader_replacesLostDisk() {
    LedGroup group = new LedGroup("a", "b", "c").answering("b").silent("c", Duration.ofSeconds(4));

    advance(group, WITH_LATER_DISK);

    assertThat(group.calls).containsExactly("change to [a, b]", "change to [a, b, c-disk2]");
  }

  @Test
  void advance_silentMemberWithoutLaterDisk_keepsItsPlace() {
    LedGroup group = new LedGroup("a", "b", "c").answering("b").silent("c", Duration.ofDays(1));

    advance(group, CONTROLLERS);

    assertThat(group.calls).isEmpty();
  }

  @Test
  void advance_earlierDiskStillAnswers_keepsItsPlace() {
    LedGroup group = new LedGroup("a", "b", "c").answering("b").answering("c");

    advance(group, WITH_LATER_DISK);

    assertThat(group.calls).isEmpty();
  }

  /** After some errors Ratis admits a member, but sends nothing to it. */
  @Test
  void advance_leaderWithoutConnectionToNewMember_handsOver() {
    LedGroup group = new LedGroup("a", "b", "c-disk2").answering("b");

    members.advance(group, voters(), CONTROLLERS, WITH_LATER_DISK);

    assertThat(group.calls).containsExactly("transfer to b");
  }

  /** Runs more rounds than a replacement needs. */
  private void advance(LedGroup group, List<NodeId> disks) {
    for (int round = 0; round < 4; round++) {
      members.advance(group, voters(), CONTROLLERS, disks);
    }
  }

  private static List<NodeId> ids(String... names) {
    return Stream.of(names).map(NodeId::new).toList();
  }

  private static Map<NodeId, Endpoint> voters() {
    return CONTROLLERS.stream()
        .collect(Collectors.toMap(id -> id, id -> new Endpoint(id, "127.0.0.1", 1)));
  }

  /** A group as its leader sees it. Changes succeed at once, and new members answer. */
  private static final class LedGroup implements Group<Proposal> {
    final List<String> calls = new ArrayList<>();
    private final SortedMap<MemberId, Long> followers = new TreeMap<>();
    private final SortedMap<MemberId, Duration> unresponsive = new TreeMap<>();
    private List<Member> members;

    LedGroup(String... names) {
      members =
          Stream.of(names).map(name -> new Member(new MemberId(name), "127.0.0.1", 1)).toList();
    }

    LedGroup answering(String member) {
      followers.put(new MemberId(member), 0L);
      return this;
    }

    LedGroup silent(String member, Duration silence) {
      unresponsive.put(new MemberId(member), silence);
      return this;
    }

    @Override
    public CompletableFuture<Optional<String>> changeMembers(List<Member> target) {
      List<MemberId> ids = target.stream().map(Member::id).toList();
      calls.add("change to " + ids);
      target.stream()
          .filter(member -> !members.contains(member))
          .forEach(member -> followers.put(member.id(), 0L));
      unresponsive.keySet().retainAll(ids);
      members = target;
      return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletableFuture<Boolean> transfer(MemberId to) {
      calls.add("transfer to " + to);
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public void resign() {
      calls.add("resign");
    }

    @Override
    public MemberId self() {
      return new MemberId("a");
    }

    @Override
    public List<Member> members() {
      return members;
    }

    @Override
    public Optional<Set<MemberId>> settledMembers() {
      return Optional.of(members.stream().map(Member::id).collect(Collectors.toSet()));
    }

    @Override
    public MemberStatus status() {
      return new MemberStatus(true, 1, 0, 0, 0, new MemberStatus.Leader(followers, unresponsive));
    }

    @Override
    public GroupId id() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<ProposeOutcome> propose(Proposal proposal) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long term() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isLeader() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<MemberId> leader() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Confirmation> confirmLeadership() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Confirmation> confirmLease() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long logBytes() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long commitIndex() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      throw new UnsupportedOperationException();
    }
  }
}
