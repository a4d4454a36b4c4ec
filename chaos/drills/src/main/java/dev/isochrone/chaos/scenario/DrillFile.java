package dev.isochrone.chaos.scenario;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.server.config.YamlFile;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The YAML form of a drill: a test that runs workloads on a cluster while it injects faults.
 * Optional keys have the defaults of {@link Drill}.
 *
 * @param drill the name
 * @param loads the names of the workloads
 * @param cluster the size of a cluster for this drill alone; absent: the shared cluster
 * @param calibrate the time without faults at the beginning
 * @param rounds how often the sequence of faults is played
 * @param commits a run with fewer commits adds rounds, and is inconclusive in the end
 * @param faults in the syntax of {@link TimedFault}
 */
public record DrillFile(
    String drill,
    String about,
    List<String> loads,
    @Nullable ClusterSize cluster,
    @Nullable Duration calibrate,
    @Nullable Integer rounds,
    @Nullable Integer commits,
    @Nullable List<String> faults,
    @Nullable Within within) {
  private static final Duration CALIBRATION = Duration.ofSeconds(10);

  public DrillFile {
    required(drill, "drill");
    required(about, "about");
    required(loads, "loads");
    if (faults != null) {
      faults.forEach(TimedFault::parse); // Parsed here so that an error is reported with its line.
    }
  }

  /**
   * Maximum recovery times.
   *
   * @param answered by workload, how long the clients of a region may get no answer, beyond the
   *     longest wait without faults
   * @param healed from the end of the last fault until every server serves again
   * @param settled from the end of the workloads until every region has every change
   */
  public record Within(
      @Nullable SortedMap<String, Duration> answered,
      @Nullable Duration healed,
      @Nullable Duration settled) {

    Drill.Limits limits() {
      return new Drill.Limits(
          answered == null ? Collections.emptySortedMap() : answered,
          healed == null ? Drill.Limits.DEFAULT.healingMax() : healed,
          settled == null ? Drill.Limits.DEFAULT.settlingMax() : settled);
    }
  }

  /** Converts the file to a drill. */
  public Drill toDrill() {
    return new Drill(
        drill,
        about.strip(),
        loads,
        calibrate == null ? CALIBRATION : calibrate,
        rounds == null ? 1 : rounds,
        faults == null ? List.of() : faults.stream().map(TimedFault::parse).toList(),
        within == null ? Drill.Limits.DEFAULT : within.limits(),
        commits == null ? 0 : commits,
        Optional.ofNullable(cluster));
  }

  /** Converts a drill to a file. */
  public static DrillFile of(Drill drill) {
    Drill.Limits limits = drill.limits();
    return new DrillFile(
        drill.name(),
        drill.about(),
        drill.workloads(),
        drill.cluster().orElse(null),
        drill.calibration(),
        drill.rounds(),
        drill.commitsMin() == 0 ? null : Integer.valueOf(drill.commitsMin()),
        drill.faults().stream().map(TimedFault::toString).toList(),
        new Within(limits.unansweredMax(), limits.healingMax(), limits.settlingMax()));
  }

  /** Returns the text of the file. */
  public String text() {
    return YamlFile.text(this);
  }
}
