package dev.isochrone.region.votes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.votes.Seat.Role;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The controllers are a, b and c. */
class ElectorateTest {
  private static final Generation SECOND = new Generation(1_000, "0".repeat(32));
  private static final Seat OUTSIDE_C = seat("c", Role.OUTSIDE);

  @Test
  void isRestorable_otherOfTwoVotersHasALaterDisk_isTrue() {
    Electorate electorate =
        of(seat("b", Role.VOTER, "a", "b"), seat("a-disk2", Role.WAITING), OUTSIDE_C);

    assertThat(electorate.isRestorable()).isTrue();
    assertThat(electorate.hasCompleteLog()).isTrue();
    assertThat(electorate.restorer()).contains(new NodeId("b"));
  }

  @Test
  void isRestorable_otherOfTwoVotersMayReturn_isFalse() {
    Seat survivor = seat("a", Role.VOTER, "a", "b");

    assertThat(of(survivor, OUTSIDE_C).isRestorable()).as("silent").isFalse();
    assertThat(of(survivor, seat("b", Role.WAITING), OUTSIDE_C).isRestorable())
        .as("not mounted")
        .isFalse();
    assertThat(of(survivor, seat("b", Role.OUTSIDE), OUTSIDE_C).isRestorable())
        .as("joining")
        .isFalse();
  }

  /** It may have joined, and formed a majority with the lost disk. */
  @Test
  void isRestorable_furtherControllerIsSilentOrVotes_isFalse() {
    Seat survivor = seat("a", Role.VOTER, "a", "b");
    Seat later = seat("b-disk2", Role.WAITING);

    assertThat(of(survivor, later).isRestorable()).isFalse();
    assertThat(of(survivor, later, seat("c", Role.VOTER, "b", "c")).isRestorable()).isFalse();
  }

  @Test
  void isRestorable_twoOfThreeDisksAreLost_isFalse() {
    Electorate electorate =
        of(
            seat("a", Role.VOTER, "a", "b", "c"),
            seat("b-disk2", Role.WAITING),
            seat("c-disk2", Role.WAITING));

    assertThat(electorate.hasMajority()).isFalse();
    assertThat(electorate.hasCompleteLog()).isFalse();
    assertThat(electorate.isRestorable()).isFalse();
  }

  @Test
  void isRestorable_allDisksFormedAnEmptyGroup_isTrue() {
    String[] all = {"a", "b", "c"};
    Seat a = seat("a", Role.VOTER, all);
    Seat c = seat("c", Role.VOTER, all);

    assertThat(of(a, seat("b", Role.EMPTY, all), c).isRestorable()).isTrue();
    assertThat(of(a, seat("b", Role.VOTER, all), c).isRestorable()).as("an election").isFalse();
  }

  @Test
  void members_formerMajorityAnswers_areThoseOfTheLaterGeneration() {
    Seat restored = new Seat(new NodeId("a"), Role.VOTER, SECOND, 1, ids("a"));
    Electorate electorate =
        of(restored, seat("b", Role.LEADER, "a", "b", "c"), seat("c", Role.VOTER, "a", "b", "c"));

    assertThat(electorate.generation()).isEqualTo(SECOND);
    assertThat(electorate.members()).isEqualTo(ids("a"));
  }

  @Test
  void hasDismissed_onlyALeaderOfAtLeastItsTermSaysSo() {
    Seat member = seat("c", Role.VOTER, "a", "b", "c");
    Seat later = new Seat(member.disk(), Role.VOTER, Generation.FIRST, 6, member.members());

    assertThat(of(seat("a", Role.LEADER, "a", "b")).hasDismissed(member)).isTrue();
    assertThat(of(seat("a", Role.LEADER, "a", "b")).hasDismissed(later)).isFalse();
    assertThat(of(seat("a", Role.VOTER, "a", "b")).hasDismissed(member)).isFalse();
    assertThat(of(seat("a", Role.LEADER, "a", "c")).hasDismissed(member)).isFalse();
  }

  @Test
  void parse_generation_isTheSame() {
    assertThat(Generation.parse(SECOND.toString())).isEqualTo(SECOND);
    assertThat(Generation.parse("0")).isEqualTo(Generation.FIRST);
    assertThat(Generation.FIRST.suffix()).as("the names of earlier releases").isEmpty();
  }

  private static Electorate of(Seat... answers) {
    SortedMap<NodeId, Seat> seats = new TreeMap<>();
    for (Seat seat : answers) {
      seats.put(new NodeId(seat.disk().name().substring(0, 1)), seat);
    }
    return new Electorate(Set.copyOf(ids("a", "b", "c")), seats);
  }

  private static Seat seat(String disk, Role role, String... members) {
    return new Seat(new NodeId(disk), role, Generation.FIRST, 5, ids(members));
  }

  private static List<NodeId> ids(String... names) {
    return Stream.of(names).map(NodeId::new).toList();
  }
}
