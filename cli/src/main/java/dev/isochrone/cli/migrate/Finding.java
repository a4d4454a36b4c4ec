package dev.isochrone.cli.migrate;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A part of a database that Isochrone does not support, or that would differ after a migration.
 *
 * @param isBlocking whether the migration must not begin
 * @param subject names objects, and never contains a row's values
 */
record Finding(boolean isBlocking, String subject, String problem, String nextStep) {
  static Finding error(String subject, String problem, String nextStep) {
    return new Finding(/* isBlocking= */ true, subject, problem, nextStep);
  }

  static Finding warning(String subject, String problem, String nextStep) {
    return new Finding(/* isBlocking= */ false, subject, problem, nextStep);
  }

  /** Joins the findings that differ only in their subjects, and puts the errors first. */
  static List<Finding> merge(List<Finding> findings) {
    Map<Finding, Set<String>> subjects = new LinkedHashMap<>();
    for (Finding finding : findings) {
      subjects
          .computeIfAbsent(finding.about(""), any -> new LinkedHashSet<>())
          .add(finding.subject);
    }
    return subjects.entrySet().stream()
        .map(group -> group.getKey().about(String.join(", ", group.getValue())))
        .sorted(Comparator.comparing(finding -> !finding.isBlocking))
        .toList();
  }

  Finding about(String other) {
    return new Finding(isBlocking, other, problem, nextStep);
  }

  @Override
  public String toString() {
    return "%s: %s\n  %s\n  %s"
        .formatted(isBlocking ? "error" : "warning", subject, problem, nextStep);
  }
}
