package dev.isochrone.chaos.world.cluster;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Main;
import dev.isochrone.model.Region;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Runs the real command {@code isochrone} in the calling program. */
public final class Commands {
  private final Servers servers;
  private final Story story;

  /** The exit code of a command, and what it has printed on both streams. */
  public record Result(int exit, String output) {
    public boolean isDone() {
      return exit == 0;
    }

    /** The last lines, where commands name their problems. */
    String ending() {
      List<String> lines = output.lines().toList();
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 8), lines.size()));
    }

    public JsonNode json() {
      try {
        return new ObjectMapper().readTree(output);
      } catch (IOException e) {
        throw new UncheckedIOException(output, e);
      }
    }
  }

  public Commands(Servers servers, Story story) {
    this.servers = servers;
    this.story = story;
  }

  /** Runs a command once, with the nodes of a region as its endpoints. */
  public Result run(Region region, String command) {
    String endpoints =
        servers.nodes(region).stream()
            .map(node -> node.host() + ":" + Servers.CLIENT_PORT)
            .collect(Collectors.joining(","));
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    int exit = Main.run(writer, writer, (command + " --endpoints " + endpoints).split(" ", -1));
    story.detail(
        () -> "isochrone " + command + " in " + region + ": exit code " + exit + "\n" + output);
    return new Result(exit, output.toString());
  }

  /** Repeats a command until it succeeds. */
  public Result insist(Region region, String command) {
    return insist(region, command, Result::isDone);
  }

  /** Repeats a command until its result is as expected. */
  public Result insist(Region region, String command, Predicate<Result> isExpected) {
    AtomicReference<Result> last = new AtomicReference<>(new Result(-1, ""));
    Patience.await(
        () -> "isochrone " + command + " says:\n" + requireNonNull(last.get()).ending(),
        () -> isExpected.test(last.updateAndGet(any -> run(region, command))));
    return requireNonNull(last.get());
  }
}
