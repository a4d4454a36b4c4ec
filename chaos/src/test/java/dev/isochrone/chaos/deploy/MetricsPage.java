package dev.isochrone.chaos.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The metrics that docs/operating/metrics.md lists. Other tests compare this page with the servers'
 * metrics.
 *
 * @param labels the labels of each Isochrone metric
 * @param text the whole page, which also names JVM metrics, and errors.md, which contains the
 *     values of some labels
 */
record MetricsPage(Map<String, Set<String>> labels, String text) {
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `(isochrone_\\w+)` \\| (\\w+) \\|([^|]*)\\|");
  private static final Pattern SUFFIX = Pattern.compile("_(bucket|sum|count|max)$");

  /** Labels that Prometheus adds with the configuration in docs/operating/metrics.md. */
  private static final Set<String> TARGET_LABELS = Set.of("instance", "job", "region");

  static MetricsPage read() throws IOException {
    String page = Files.readString(Sources.root().resolve("docs/operating/metrics.md"));
    Map<String, Set<String>> labels = new TreeMap<>();
    ROW.matcher(page)
        .results()
        .forEach(row -> {
          Set<String> metricLabels =
              Arrays.stream(row.group(3).split(","))
                  .map(label -> label.replace("`", "").strip())
                  .filter(label -> !label.isEmpty())
                  .collect(Collectors.toCollection(TreeSet::new));
          if (row.group(2).equals("histogram")) {
            metricLabels.add("le");
            labels.put(row.group(1) + "_bucket", metricLabels);
            labels.put(row.group(1) + "_sum", metricLabels);
            labels.put(row.group(1) + "_count", metricLabels);
          } else {
            labels.put(row.group(1), metricLabels);
          }
        });
    return new MetricsPage(
        labels, page + Files.readString(Sources.root().resolve("docs/reference/errors.md")));
  }

  boolean has(String metric) {
    return metric.equals("up")
        || labels.containsKey(metric)
        || (!metric.startsWith("isochrone_")
            && text.contains("`" + SUFFIX.matcher(metric).replaceFirst("") + "`"));
  }

  /** Returns whether the metric or all targets have this label. */
  boolean has(String metric, String label) {
    return TARGET_LABELS.contains(label)
        || labels.getOrDefault(metric, Set.of()).contains(label)
        || (!metric.startsWith("isochrone_") && text.contains("`" + label + "`"));
  }

  /** Returns whether the value occurs on the pages, or is a variable of the dashboard. */
  boolean hasValue(String value) {
    return value.startsWith("$")
        || value.equals("isochrone")
        || Pattern.compile("\\b" + Pattern.quote(value) + "\\b").matcher(text).find();
  }
}
