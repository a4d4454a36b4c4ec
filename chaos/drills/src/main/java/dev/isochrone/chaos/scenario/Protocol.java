package dev.isochrone.chaos.scenario;

import static dev.isochrone.chaos.scenario.Protocol.Counterpart.NAMED_REGION;
import static dev.isochrone.chaos.scenario.Protocol.Counterpart.NONE;
import static dev.isochrone.chaos.scenario.Protocol.Counterpart.OTHER_HOME;
import static dev.isochrone.chaos.scenario.Protocol.Counterpart.THIRD_REGION;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A protocol of the servers, such as a move or a split, at whose steps a drill kills servers. A
 * step is recognized by the line that a server logs after it. The victim is that server, or the
 * step's {@code Counterpart} in another region. In the patterns, {@code REGION} matches the name of
 * a region.
 *
 * <p>A region never loses two nodes at once. So the counterparts are chosen such that, of three
 * regions, the region that logs the next step still has all its nodes.
 */
public enum Protocol {
  /** A region gets a copy of all rows. */
  COPY(
      "a copy",
      step("copy is needed", "partition \\d+: REGION needs a copy of all rows", NONE),
      step("copy begins", "the copy for REGION begins", NAMED_REGION),
      step("copy is under way", "the copy for REGION is under way", NAMED_REGION),
      step("copy ends", "the copy for REGION has arrived", NAMED_REGION)),

  /** A region leaves as planned. */
  REMOVAL(
      "a removal",
      recorded(),
      step("freeze", "frozen, because its region REGION departs", NONE),
      round(1, NAMED_REGION),
      round(2, NAMED_REGION),
      round(3, NAMED_REGION),
      removed(),
      relay()),

  /** A lost region is forgotten. */
  LOSS(
      "a loss",
      recorded(),
      step("seal", "sealed REGION, and takes nothing more", THIRD_REGION),
      relay(),
      round(1, THIRD_REGION),
      removed()),

  /** Rows move from A to B. */
  MOVE(
      "a move",
      homeVersion("move", "operator"),
      freeze("old home freezes", Actor.A, OTHER_HOME),
      received("new home has the last write", Actor.B, OTHER_HOME)),

  /** B gets the rows of A, which returns later. */
  FAILOVER(
      "a failover",
      homeVersion("failover", "failover"),
      freeze("heir freezes", Actor.B, NONE),
      freeze("failed region freezes", Actor.A, NONE),
      received("heir has the late writes", Actor.B, NONE),
      step("failover ends", "region REGION has handed in its late writes", NONE)),

  /** The rows of A return from B. */
  FAILBACK(
      "a failback",
      homeVersion("failback", "failback"),
      freeze("old home freezes", Actor.B, OTHER_HOME),
      received("new home has the last write", Actor.A, OTHER_HOME)),

  /**
   * A partition splits. All steps are in one region, which can't lose two nodes at once, so each
   * step needs its own split.
   */
  SPLIT(
      "a split",
      step("parent sums rows", "sums the rows of partition", NONE),
      step("parent gives slots", "gives slots to partition", NONE),
      step("child copies rows", "copies rows of partition", NONE),
      step("child has all rows", "has all rows of partition", NONE),
      step("child serves", "serves its slots", NONE),
      step("parent removes rows", "removes the rows of partition", NONE),
      step("split ends", "split is complete", NONE)),

  /** A partition merges. Each step needs its own merge. */
  MERGE(
      "a merge",
      step("parent copies served rows", "copies rows while partition", NONE),
      step("child gives slots", "returns its slots to partition", NONE),
      step("parent copies rows", "takes back rows of partition", NONE),
      step("parent has all rows", "has taken back all rows of partition", NONE),
      step("parent serves", "serves the slots of partition", NONE));

  /**
   * One step.
   *
   * @param line finds the step in a log; its first group, if it has one, is a region
   */
  public record Step(String name, Pattern line, Counterpart counterpart, Actor actor) {
    private Step by(Actor other) {
      return new Step(name, line, counterpart, other);
    }
  }

  /**
   * The region whose log line counts for a step. If a line of A names a region, it must name B, and
   * the reverse.
   */
  public enum Actor {
    ANY,
    A,
    B
  }

  /** The partition leader that may be killed instead of the server that took a step. */
  public enum Counterpart {
    NONE,
    /** The leader in the region that the line names. */
    NAMED_REGION,
    /** A leader in a region that the line does not name. */
    THIRD_REGION,
    /** The leader in B for a step of A, and the leader in A for a step of B. */
    OTHER_HOME
  }

  private final String text;

  // List.of returns an immutable list.
  @SuppressWarnings("ImmutableEnumChecker")
  private final List<Step> steps;

  Protocol(String text, Step... steps) {
    this.text = text;
    this.steps = List.of(steps);
  }

  /** Returns the steps in their usual order. */
  public List<Step> steps() {
    return steps;
  }

  /** The name in the text of a fault. */
  public String text() {
    return text;
  }

  static Protocol parse(String text) {
    return Arrays.stream(values())
        .filter(protocol -> protocol.text.equals(text))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' has no steps; use one of %s"
                    .formatted(text, Arrays.stream(values()).map(Protocol::text).toList())));
  }

  private static Step recorded() {
    return step("departure is recorded", "regions \\[REGION.*] depart; flushing", NONE);
  }

  private static Step relay() {
    return step("relay", "relays what other regions may lack of REGION", THIRD_REGION);
  }

  private static Step round(int number, Counterpart counterpart) {
    return step(
        "flush round " + number,
        "regions \\[REGION.*] depart; round " + number + " of flushes is complete",
        counterpart);
  }

  private static Step removed() {
    return step("removal", "region REGION is removed;", THIRD_REGION);
  }

  private static Step homeVersion(String change, String reason) {
    return step(change + " is recorded", "home version \\d+ is recorded \\(" + reason, NONE);
  }

  private static Step freeze(String name, Actor actor, Counterpart counterpart) {
    return step(name, "partition \\d+: froze home version", counterpart).by(actor);
  }

  private static Step received(String name, Actor actor, Counterpart counterpart) {
    return step(name, "has all that REGION wrote before home", counterpart).by(actor);
  }

  private static Step step(String name, String line, Counterpart counterpart) {
    return new Step(
        name, Pattern.compile(line.replace("REGION", "\\b([\\w-]+)")), counterpart, Actor.ANY);
  }
}
