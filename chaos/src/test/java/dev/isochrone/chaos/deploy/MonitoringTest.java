package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.deploy.PromQuery.Selector;
import dev.isochrone.model.FormatLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the alerts and the dashboard in docs/operating use existing metrics, and that each
 * alert is documented.
 */
class MonitoringTest {
  private static final Path OPERATING = Sources.root().resolve("docs/operating");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern SECTION = Pattern.compile("(?m)^### (\\w+)$");

  @Test
  void alerts_useExistingMetrics() throws IOException {
    List<String> expressions = alerts().stream().map(rule -> rule.path("expr").asText()).toList();

    assertThat(expressions).isNotEmpty();
    assertThat(unknown(expressions)).isEmpty();
  }

  @Test
  void alerts_unfinishedUpgrade_isEachLevelBelowTheNewest() throws IOException {
    assertThat(alerts().stream().map(rule -> rule.path("expr").asText()))
        .contains("max by (region) (isochrone_format_level > 0) < " + FormatLevel.NEWEST);
  }

  @Test
  void dashboard_usesExistingMetrics() throws IOException {
    assertThat(dashboardExpressions()).isNotEmpty();
    assertThat(unknown(dashboardExpressions())).isEmpty();
  }

  /** Converts the expressions to rules, because promtool can check these. */
  @Tag("full")
  @Test
  void dashboard_expressionsAreValid(@TempDir Path scratch) throws Exception {
    ObjectNode file = Chart.YAML.createObjectNode();
    ArrayNode rules =
        file.putArray("groups").addObject().put("name", "dashboard").putArray("rules");
    for (String expression : dashboardExpressions()) {
      String resolved = expression.replace("$__rate_interval", "5m").replace("$region", ".*");
      rules.addObject().put("record", "panel" + rules.size()).put("expr", resolved);
    }
    Chart.YAML.writeValue(scratch.resolve("rules.yaml").toFile(), file);

    promtool().run(scratch, TIMEOUT, "check", "rules", "rules.yaml");
  }

  @Test
  void alerts_haveADocumentationSection() throws IOException {
    String page = Files.readString(Sources.root().resolve("docs/operating/metrics.md"));

    assertThat(SECTION.matcher(page).results().map(section -> section.group(1)).toList())
        .containsExactlyElementsOf(
            alerts().stream().map(rule -> rule.path("alert").asText()).toList());
  }

  /** Checks that each alert fires and has the expected text. */
  @Tag("full")
  @Test
  void alerts_fire(@TempDir Path scratch) throws Exception {
    Files.copy(OPERATING.resolve("alerts.yaml"), scratch.resolve("alerts.yaml"));
    String cases = "chaos/src/test/resources/dev/isochrone/chaos/deploy/alerts.test.yaml";
    Files.copy(Sources.root().resolve(cases), scratch.resolve("alerts.test.yaml"));

    promtool().run(scratch, TIMEOUT, "test", "rules", "alerts.test.yaml");

    assertThat(Files.readString(scratch.resolve("alerts.test.yaml")))
        .contains(alerts().stream().map(rule -> rule.path("alert").asText()).toList());
  }

  @Test
  void unknown_missingMetricsAndLabels_areReported() throws IOException {
    assertThat(
            unknown(
                List.of(
                    "isochrone_leads == 0",
                    "rate(isochrone_request_seconds_sum{kind=\"put\"}[5m])",
                    "isochrone_leeds == 0",
                    "isochrone_leads{src=~\"$region\"}",
                    "sum by (table) (isochrone_live_rows)",
                    "isochrone_link_state{state=\"stuck\"}",
                    "jvm_memory_used{area=\"heap\"}")))
        .containsExactly(
            "isochrone_leeds",
            "isochrone_leads: src",
            "sum by (table) (isochrone_live_rows): table",
            "isochrone_link_state: stuck",
            "jvm_memory_used");
  }

  private static Tool promtool() {
    return Tool.find("promtool", "terraform/kubernetes/install-tools.sh installs it");
  }

  private static List<String> dashboardExpressions() throws IOException {
    return new ObjectMapper()
        .readTree(OPERATING.resolve("dashboard.json").toFile())
        .path("panels")
        .findValuesAsText("expr");
  }

  private static List<JsonNode> alerts() throws IOException {
    List<JsonNode> rules = new ArrayList<>();
    Chart.YAML
        .readTree(OPERATING.resolve("alerts.yaml").toFile())
        .path("groups")
        .forEach(group -> group.path("rules").forEach(rules::add));
    return rules;
  }

  /** Returns all metrics, labels and label values of the expressions that do not exist. */
  private static List<String> unknown(List<String> expressions) throws IOException {
    MetricsPage page = MetricsPage.read();
    List<String> unknown = new ArrayList<>();
    for (String expression : expressions) {
      PromQuery query = new PromQuery(expression);
      List<Selector> metrics = query.selectors();
      for (Selector selector : metrics) {
        if (!page.has(selector.metric())) {
          unknown.add(selector.metric());
          continue;
        }
        selector.labels().stream()
            .filter(label -> !page.has(selector.metric(), label))
            .forEach(label -> unknown.add(selector.metric() + ": " + label));
        selector.values().stream()
            .filter(value -> !page.hasValue(value))
            .forEach(value -> unknown.add(selector.metric() + ": " + value));
      }
      query.groups().stream()
          .filter(
              label -> metrics.stream().noneMatch(selected -> page.has(selected.metric(), label)))
          .forEach(label -> unknown.add(expression + ": " + label));
    }
    return unknown;
  }
}
