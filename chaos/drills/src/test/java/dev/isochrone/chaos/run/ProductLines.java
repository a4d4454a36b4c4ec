package dev.isochrone.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.home.MoveReason;
import dev.isochrone.testing.ProductSources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Locale;

/** Lines of the servers' logs. Each is made from a text that the product's source must contain. */
final class ProductLines {
  private static final String DRIVER = "DepartureDriver";

  private ProductLines() {}

  /** The line of a step that concerns this region. */
  static String step(String name, String region) {
    String regions = "[" + region + "]";
    return switch (name) {
      case "copy is needed" -> partition("%s needs a copy of all rows", region);
      case "copy begins" -> partition("the copy for %s begins", region);
      case "copy is under way" ->
          partition("the copy for %s is under way, with %s rows", region, 7);
      case "copy ends" -> partition("the copy for %s has arrived completely", region);
      case "freeze" -> partition("frozen, because its region %s departs", region);
      case "seal" -> partition("sealed %s, and takes nothing more from it", region);
      case "relay" -> partition("relays what other regions may lack of %s", region);
      case "departure is recorded" ->
          line(DRIVER, "regions {} depart; flushing all partitions", regions);
      case "flush round 1", "flush round 2", "flush round 3" ->
          line(
              DRIVER,
              "regions {} depart; round {} of flushes is complete",
              regions,
              name.charAt(name.length() - 1));
      case "removal" -> line(DRIVER, "region {} is removed; its rows have new homes", region);
      case "move is recorded" -> homeVersion(MoveReason.OPERATOR);
      case "failover is recorded" -> homeVersion(MoveReason.FAILOVER);
      case "failback is recorded" -> homeVersion(MoveReason.FAILBACK);
      case "old home freezes", "heir freezes", "failed region freezes" ->
          partition("froze home version %s", 3);
      case "new home has the last write", "heir has the late writes" ->
          partition("has all that %s wrote before home version %s", region, 3);
      case "failover ends" ->
          line(
              "FailoverEnder",
              "region {} has handed in its late writes; its failover ends",
              region);
      case "parent sums rows" -> split("sums the rows of partition ");
      case "parent copies served rows" -> split("copies rows while partition ");
      case "parent gives slots" -> split("gives slots to partition ");
      case "child copies rows" -> split("copies rows of partition ");
      case "child has all rows" -> split("has all rows of partition ");
      case "child serves" -> split("serves its slots");
      case "parent removes rows" -> split("removes the rows of partition ");
      case "split ends" -> split("split is complete");
      case "child gives slots" -> split("returns its slots to partition ");
      case "parent copies rows" -> split("takes back rows of partition ");
      case "parent has all rows" -> split("has taken back all rows of partition ");
      case "parent serves" -> split("serves the slots of partition ");
      default -> throw new AssertionError("no line for the step " + name);
    };
  }

  static String leads() {
    return line("PartitionLinks", "partition {}: this node leads", 0);
  }

  static String nodeServes() {
    return line("server/NodeCommand", " serves clients at ");
  }

  static String controllerServes() {
    return line("ControllerCommand", " serves servers at ");
  }

  private static String split(String event) {
    return "partition 0: " + line("SplitRunner", event);
  }

  private static String homeVersion(MoveReason reason) {
    return line(
        "ControlPlane",
        "home version %s is recorded (%s): rows move from %s to %s",
        3,
        reason.text(),
        "[a]",
        "[b]");
  }

  private static String partition(String format, Object... values) {
    String event = line("PartitionEvents", format, values);
    return line("PartitionLinks", "partition {}: {}", 0, event);
  }

  private static String line(String source, String format, Object... values) {
    try {
      boolean isInSource = Files.readString(ProductSources.of(source)).contains('"' + format + '"');
      assertThat(isInSource).as("%s contains \"%s\"", source, format).isTrue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return String.format(Locale.ROOT, format.replace("{}", "%s"), values);
  }
}
