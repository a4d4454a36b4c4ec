package dev.isochrone.diagnosis;

import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the loss of a region would cost now. The tables are those of users with rows in the region.
 *
 * @param surviving the number of tables that lose no acknowledged commit
 * @param lagging the number of tables that can lose their last writes
 * @param lag how far their heirs are behind; empty if that is unknown
 * @param withoutHeir the tables whose rows no other region may inherit
 */
public record RegionLoss(
    Region region,
    Recovery recovery,
    int surviving,
    int lagging,
    Optional<Duration> lag,
    List<String> withoutHeir) {

  /**
   * How the region's rows would get their heirs.
   *
   * @param needsOperator empty if that is unknown
   */
  public record Recovery(Optional<Boolean> needsOperator, String how) {}

  private static final int NAMES_MAX = 3;

  /** Returns one for each region with data. Pure. */
  public static List<RegionLoss> ofAll(StatusResponses responses) {
    return responses.directory().regions().values().stream()
        .map(region -> new LossSurvey(responses, region).loss())
        .toList();
  }

  /** Whether a person must act before all rows are served again; empty if that is unknown. */
  public Optional<Boolean> needsOperator() {
    return withoutHeir.isEmpty() ? recovery.needsOperator() : Optional.of(true);
  }

  /** Returns everything in one line for people. */
  public String says() {
    List<String> parts = new ArrayList<>();
    parts.add(
        "the loss of %s %s: %s"
            .formatted(
                region,
                needsOperator()
                    .map(needs -> needs ? "needs an operator" : "needs no operator")
                    .orElse("has unknown effects"),
                recovery.how()));
    if (surviving > 0) {
      parts.add("nothing is lost in " + count(surviving, "surviving table"));
    }
    if (lagging > 0) {
      parts.add(
          "%s can lose %s"
              .formatted(
                  count(lagging, surviving > 0 ? "other table" : "table"),
                  lag.map(time -> "the last " + seconds(time))
                      .orElse("writes of an unknown time")));
    }
    if (surviving + lagging > 0 && lag.filter(RegionLoss::isHigh).isPresent()) {
      parts.add("its standby is behind");
    }
    if (!withoutHeir.isEmpty()) {
      parts.add("rows of %s have no heir, and wait for its return".formatted(names(withoutHeir)));
    }
    return String.join("; ", parts);
  }

  private static boolean isHigh(Duration lag) {
    return lag.compareTo(Diagnosis.LAG_HIGH) >= 0;
  }

  /** Rounds up, so that it never understates a loss. */
  static String seconds(Duration time) {
    long tenths = (time.toMillis() + 99) / 100;
    return tenths / 10 + (tenths % 10 == 0 ? "" : "." + tenths % 10) + " s";
  }

  /** The first few of some names, and the number of the others. */
  static String names(List<String> all) {
    return String.join(", ", all.subList(0, Math.min(all.size(), NAMES_MAX)))
        + (all.size() > NAMES_MAX ? " and " + (all.size() - NAMES_MAX) + " more" : "");
  }

  private static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
