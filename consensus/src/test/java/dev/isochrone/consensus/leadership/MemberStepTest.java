package dev.isochrone.consensus.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.MemberId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberStepTest {
  /** Each letter is a member. The first member of the group leads it. */
  @ParameterizedTest
  @CsvSource({
    "abc, '', abd, Add[member=d]",
    "abcd, '', abd, Remove[member=c]",
    "abd, '', abd, End[]",
    // The leader leaves last, and hands over first.
    "abc, '', bcd, Add[member=d]",
    "abcd, '', bcd, Transfer[to=b]",
    // A lost node is replaced; none leaves while another one is silent.
    "abc, c, abd, Remove[member=c]",
    "ab, '', abd, Add[member=d]",
    "abcd, c, abd, Remove[member=c]",
    "ab, b, ac, Add[member=c]",
    "abcd, d, abd, Wait[reason=d does not answer]",
    "abcd, bc, abd, Wait[reason=b does not answer]",
    "abd, d, abd, Wait[reason=d does not answer]",
    // All nodes change, one after the other.
    "abc, '', def, Add[member=d]",
    "abcd, '', def, Transfer[to=d]",
    "dabc, '', def, Remove[member=a]",
    "dbc, '', def, Add[member=e]",
    // One or two replicas.
    "a, '', b, Add[member=b]",
    "ab, '', b, Transfer[to=b]",
    "ba, '', b, Remove[member=a]"
  })
  void next_leadsToTarget(String members, String silent, String target, String expected) {
    Set<MemberId> all = members(members);
    Set<MemberId> answering =
        all.stream().filter(m -> !members(silent).contains(m)).collect(Collectors.toSet());
    MemberId leader = new MemberId(members.substring(0, 1));

    MemberStep step =
        MemberStep.next(
            new MemberStep.View(leader, all, answering, members(silent), List.of()),
            members(target));

    assertThat(step).hasToString(expected);
  }

  /** After some errors Ratis sends nothing to a new member, and does not count it as silent. */
  @ParameterizedTest
  @CsvSource({"abcd, abc, abd, Transfer[to=b]"})
  void next_leaderWithoutConnectionToMember_isReplaced(
      String members, String answering, String target, String expected) {
    MemberStep step =
        MemberStep.next(
            new MemberStep.View(
                new MemberId("a"), members(members), members(answering), Set.of(), List.of()),
            members(target));

    assertThat(step).hasToString(expected);
  }

  @ParameterizedTest
  @CsvSource({"abcd, bcd, Transfer[to=c]", "ab, b, Transfer[to=b]"})
  void next_memberHasJustJoined_leadsOnlyIfNoOtherCan(
      String members, String target, String expected) {
    var group =
        new MemberStep.View(
            new MemberId("a"),
            members(members),
            members(members),
            Set.of(),
            List.of(new MemberId("b")));

    assertThat(MemberStep.next(group, members(target))).hasToString(expected);
  }

  private static Set<MemberId> members(String letters) {
    return letters
        .chars()
        .mapToObj(letter -> new MemberId(Character.toString(letter)))
        .collect(Collectors.toSet());
  }
}
