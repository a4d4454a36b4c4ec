package dev.isochrone.chaos.world;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import dev.isochrone.chaos.world.cluster.Story;
import dev.isochrone.chaos.world.jvm.RareState;
import dev.isochrone.chaos.world.kernel.Scheduler;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The main class of a simulation's JVM: {@code Seeds 1-20,35 [OPTION...]}. It prints a line for
 * each seed, and the story of each that fails.
 *
 * <pre>
 *   --log            prints all statements, commands and logs
 *   --trace          prints each turn and each message, to compare two runs of a seed
 *   --playing=SHOP   skips the seeds that don't draw this {@link Play}
 *   --until-failure  ends after the first seed that fails
 * </pre>
 */
public final class Seeds {
  /** The exit code if a seed has failed. The JVM itself ends with 1 after an exception. */
  static final int FAILED = 3;

  private static final String PLAYING = "--playing=";
  private static final int MESSAGE_CHARS_MAX = 2_000;
  private static final int FRAMES_MAX = 6;

  private Seeds() {}

  public static void main(String[] args) {
    List<String> options = List.of(args);
    boolean hasFailed = false;
    for (long seed : parse(args[0]).toArray()) {
      Scheduler scheduler = new Scheduler(seed);
      Aim aim = Aim.of(seed);
      Set<Play> plays = aim.drawPlays(scheduler.random());
      if (options.stream().anyMatch(option -> isWithout(plays, option))) {
        continue;
      } else if (options.contains("--trace")) {
        scheduler.onRecord(System.out::println);
      }
      Story story =
          new Story(scheduler, Optional.of(System.out).filter(any -> options.contains("--log")));
      Optional<Throwable> failure = Simulation.run(scheduler, aim, plays, story);
      System.out.println(
          "seed %s %s after %s s and %s turns, trace %s, reached %s"
              .formatted(
                  seed,
                  failure.isEmpty() ? "passed" : "failed",
                  scheduler.nanos() / 1_000_000_000,
                  scheduler.turns(),
                  Long.toHexString(scheduler.trace()),
                  RareState.takeReached()));
      failure.ifPresent(cause -> tell(seed, story, cause));
      hasFailed |= failure.isPresent();
      if (hasFailed && options.contains("--until-failure")) {
        break;
      }
    }
    System.exit(hasFailed ? FAILED : 0);
  }

  private static boolean isWithout(Set<Play> plays, String option) {
    return option.startsWith(PLAYING)
        && !plays.contains(Play.valueOf(option.substring(PLAYING.length())));
  }

  /** Reads seeds such as {@code 1-20,35}. */
  static LongStream parse(String ranges) {
    return Splitter.on(',')
        .splitToStream(ranges)
        .map(Splitter.on('-')::splitToList)
        .flatMapToLong(ends ->
            LongStream.rangeClosed(
                Long.parseLong(ends.get(0)), Long.parseLong(ends.get(ends.size() - 1))));
  }

  private static void tell(long seed, Story story, Throwable failure) {
    story.steps().forEach(System.out::println);
    for (Throwable cause : Throwables.getCausalChain(failure)) {
      System.out.println(Ascii.truncate(cause.toString(), MESSAGE_CHARS_MAX, "…"));
      Stream.of(cause.getStackTrace())
          .filter(frame ->
              frame.getClassName().matches("dev\\.isochrone\\.(?!chaos\\.world\\.kernel).*"))
          .limit(FRAMES_MAX)
          .forEach(frame -> System.out.println("\tat " + frame));
    }
    System.out.println("To repeat it with all details: chaos/simulate.sh " + seed + " --log");
  }
}
