package dev.isochrone.chaos.scenario;

import dev.isochrone.chaos.scenario.Fault.ReplaceDisk.Disk;
import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.server.config.DurationText;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the faults of a drill to and from text, such as {@code kill leader of A}. Each kind of
 * fault has one syntax. A capital letter names a region by its position: A is region 0.
 */
final class FaultText {
  private static final String ONE_WAY = " one way";
  private static final String SIDES = "(.+) from (.+?)";

  /** The text syntax of one kind of fault. */
  private record Syntax(Pattern pattern, Function<Matcher, Fault> parser) {
    Syntax(String pattern, Function<Matcher, Fault> parser) {
      this(Pattern.compile(pattern), parser);
    }
  }

  private static final List<Syntax> SYNTAXES =
      List.of(
          new Syntax(
              "kill at every step of (.+)",
              matcher -> new Fault.KillAtSteps(Protocol.parse(matcher.group(1)))),
          new Syntax("kill (.+)", matcher -> new Fault.Kill(servers(matcher, 1))),
          new Syntax("unplug (.+)", matcher -> new Fault.LosePower(servers(matcher, 1))),
          new Syntax(
              "empty disk of (.+)",
              matcher -> new Fault.ReplaceDisk(servers(matcher, 1), Disk.EMPTY)),
          new Syntax(
              "lose logs of (.+)",
              matcher -> new Fault.ReplaceDisk(servers(matcher, 1), Disk.WITHOUT_LOGS)),
          new Syntax(
              "revert disk of (.+)",
              matcher -> new Fault.ReplaceDisk(servers(matcher, 1), Disk.OLD)),
          new Syntax(
              "(replace|drain|double|lose disk of|join region like|outlast|remove region|lose region) (.+)",
              matcher -> new Fault.ChangeCluster(servers(matcher, 2), change(matcher.group(1)))),
          new Syntax(
              "move rows of ([A-Z]) to ([A-Z])( without waiting)?",
              matcher ->
                  new Fault.MoveRows(
                      region(matcher.group(1)),
                      region(matcher.group(2)),
                      /* waits= */ matcher.group(3) == null)),
          new Syntax(
              "fail over ([A-Z]) to ([A-Z])",
              matcher ->
                  new Fault.FailOver(
                      region(matcher.group(1)), OptionalInt.of(region(matcher.group(2))))),
          new Syntax(
              "fail over ([A-Z])",
              matcher -> new Fault.FailOver(region(matcher.group(1)), OptionalInt.empty())),
          new Syntax(
              "use leases of (\\w+)",
              matcher -> new Fault.UseLeases(DurationText.parse(matcher.group(1)))),
          new Syntax("use automatic failover", matcher -> new Fault.UseAutomaticFailover()),
          new Syntax("split ([A-Z])", matcher -> new Fault.Split(region(matcher.group(1)))),
          new Syntax("merge ([A-Z])", matcher -> new Fault.Merge(region(matcher.group(1)))),
          new Syntax("fail back ([A-Z])", matcher -> new Fault.FailBack(region(matcher.group(1)))),
          new Syntax(
              "restart (.+) in turn", matcher -> new Fault.RestartInTurn(servers(matcher, 1))),
          new Syntax(
              "move clock of (.+) (\\w+) (ahead|behind)",
              matcher -> setClock(matcher.group(1), matcher.group(2), matcher.group(3))),
          new Syntax("wait for answers", matcher -> new Fault.AwaitAnswers()),
          new Syntax("pause (.+)", matcher -> new Fault.Pause(servers(matcher, 1))),
          new Syntax(
              "press (\\d{1,2}) times",
              matcher -> new Fault.IncreaseLoad(number(matcher.group(1)))),
          new Syntax(
              "refuse " + SIDES + "( one way)?",
              matcher ->
                  new Fault.RejectConnections(
                      servers(matcher, 1), servers(matcher, 2), matcher.group(3) != null)),
          new Syntax(
              "cut " + SIDES + "( one way)?",
              matcher -> degradeNetwork(matcher, 3, new Toxic.BlackHole())),
          new Syntax(
              "slow " + SIDES + " by (\\w+)(?:~(\\w+))?( one way)?",
              matcher -> degradeNetwork(matcher, 5, latency(matcher.group(3), matcher.group(4)))),
          new Syntax(
              "narrow " + SIDES + " to (\\d{1,6})KB/s( one way)?",
              matcher -> degradeNetwork(matcher, 4, new Toxic.Bandwidth(number(matcher.group(3))))),
          new Syntax(
              "slice " + SIDES + " into (\\d{1,6})B every (\\d{1,6})us( one way)?",
              matcher -> degradeNetwork(matcher, 5, slicer(matcher.group(3), matcher.group(4)))),
          new Syntax(
              "reset " + SIDES + " after (\\w+)( one way)?",
              matcher -> degradeNetwork(matcher, 4, new Toxic.Reset(millis(matcher.group(3))))));

  private FaultText() {}

  static Fault parse(String text) {
    for (Syntax form : SYNTAXES) {
      Matcher matcher = form.pattern().matcher(text);
      if (matcher.matches()) {
        return form.parser().apply(matcher);
      }
    }
    throw new IllegalArgumentException(
        "'"
            + text
            + "' is not a fault; use 'kill leader of A', 'kill at every step of a copy', 'unplug leader of A', 'pause leader of A', 'empty"
            + " disk of follower of A', 'lose logs of follower of A', 'revert disk of follower of A', 'replace"
            + " follower of A', 'drain follower of A', 'double follower of A', 'lose disk of"
            + " controllers of A', 'join region like A', 'outlast A', 'remove region A', 'lose region A', 'move rows of A to B', 'fail over A', 'fail over A to B', 'fail back A', 'split A', 'merge A', 'use leases of 4s', 'use automatic failover', 'restart nodes of A in turn', 'move clock of leader of A 1h ahead', 'press 3 times', 'wait for answers', 'refuse A from others', 'cut A from others', 'slow A from B by 150ms~20ms', 'narrow A from"
            + " B to 250KB/s', 'slice A from B into 64B every 100us' or 'reset A from B after 2s';"
            + " those from 'refuse' on may end with 'one way'");
  }

  static String of(Fault fault) {
    return switch (fault) {
      case Fault.Kill kill -> "kill " + kill.targets();
      case Fault.KillAtSteps killAtSteps ->
          "kill at every step of " + killAtSteps.protocol().text();
      case Fault.LosePower losePower -> "unplug " + losePower.targets();
      case Fault.ReplaceDisk replaceDisk ->
          switch (replaceDisk.disk()) {
            case EMPTY -> "empty disk of " + replaceDisk.targets();
            case WITHOUT_LOGS -> "lose logs of " + replaceDisk.targets();
            case OLD -> "revert disk of " + replaceDisk.targets();
          };
      case Fault.ChangeCluster change -> change.change().verb() + " " + change.targets();
      case Fault.MoveRows move ->
          "move rows of "
              + letter(move.from())
              + " to "
              + letter(move.to())
              + (move.waits() ? "" : " without waiting");
      case Fault.FailOver failOver ->
          "fail over "
              + letter(failOver.region())
              + (failOver.heir().isEmpty() ? "" : " to " + letter(failOver.heir().getAsInt()));
      case Fault.FailBack failBack -> "fail back " + letter(failBack.region());
      case Fault.UseLeases leases -> "use leases of " + DurationText.of(leases.length());
      case Fault.UseAutomaticFailover _ -> "use automatic failover";
      case Fault.Merge merge -> "merge " + letter(merge.region());
      case Fault.Split split -> "split " + letter(split.region());
      case Fault.RestartInTurn restartInTurn -> "restart " + restartInTurn.targets() + " in turn";
      case Fault.SetClock setClock -> {
        long seconds = setClock.ahead().abs().toSeconds();
        yield ("move clock of " + setClock.targets())
            + (seconds % 3_600 == 0 ? " " + seconds / 3_600 + "h" : " " + seconds + "s")
            + (setClock.ahead().isNegative() ? " behind" : " ahead");
      }
      case Fault.Pause pause -> "pause " + pause.targets();
      case Fault.AwaitAnswers _ -> "wait for answers";
      case Fault.IncreaseLoad increaseLoad -> "press " + increaseLoad.factor() + " times";
      case Fault.RejectConnections rejectConnections ->
          "refuse "
              + rejectConnections.targets()
              + " from "
              + rejectConnections.peers()
              + (rejectConnections.oneWay() ? ONE_WAY : "");
      case Fault.DegradeNetwork degradeNetwork -> {
        String endpoints = degradeNetwork.targets() + " from " + degradeNetwork.peers();
        yield networkFault(degradeNetwork.toxic(), endpoints)
            + (degradeNetwork.oneWay() ? ONE_WAY : "");
      }
      default -> throw new AssertionError(fault);
    };
  }

  private static String networkFault(Toxic toxic, String endpoints) {
    return switch (toxic) {
      case Toxic.BlackHole _ -> "cut " + endpoints;
      case Toxic.Latency latency -> {
        String jitter = latency.jitter() == 0 ? "" : "~" + duration(latency.jitter());
        yield "slow " + endpoints + " by " + duration(latency.millis()) + jitter;
      }
      case Toxic.Bandwidth bandwidth ->
          "narrow " + endpoints + " to " + bandwidth.kilobytesPerSecond() + "KB/s";
      case Toxic.Slicer slicer ->
          "slice "
              + endpoints
              + (" into " + slicer.bytes() + "B every " + slicer.delayMicros() + "us");
      case Toxic.Reset reset -> "reset " + endpoints + " after " + duration(reset.millis());
      default -> throw new IllegalArgumentException("no text syntax for " + toxic);
    };
  }

  private static Fault.ChangeCluster.Change change(String verb) {
    return Arrays.stream(Fault.ChangeCluster.Change.values())
        .filter(change -> change.verb().equals(verb))
        .findAny()
        .orElseThrow();
  }

  private static Fault setClock(String targets, String duration, String direction) {
    Duration difference = DurationText.parse(duration);
    return new Fault.SetClock(
        ServerSelector.parse(targets),
        direction.equals("ahead") ? difference : difference.negated());
  }

  /**
   * Creates a network fault; {@code oneWay} is the number of the pattern's group that matches "one
   * way".
   */
  private static Fault degradeNetwork(Matcher matcher, int oneWay, Toxic toxic) {
    return new Fault.DegradeNetwork(
        servers(matcher, 1), servers(matcher, 2), matcher.group(oneWay) != null, toxic);
  }

  private static ServerSelector servers(Matcher matcher, int group) {
    return ServerSelector.parse(matcher.group(group));
  }

  private static Toxic latency(String millis, String jitter) {
    return new Toxic.Latency(millis(millis), jitter == null ? 0 : millis(jitter));
  }

  /** The size of the pieces varies by up to a half, as in a real network. */
  private static Toxic slicer(String bytes, String micros) {
    return new Toxic.Slicer(number(bytes), number(bytes) / 2, number(micros));
  }

  private static int region(String letter) {
    return letter.charAt(0) - 'A';
  }

  private static char letter(int region) {
    return (char) ('A' + region);
  }

  private static int number(String digits) {
    return Integer.parseInt(digits);
  }

  private static long millis(String duration) {
    return DurationText.parse(duration).toMillis();
  }

  private static String duration(long millis) {
    return DurationText.of(Duration.ofMillis(millis));
  }
}
