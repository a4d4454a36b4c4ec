package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the chart's objects with the schemas of the Kubernetes API, and compares its servers with
 * those of the Terraform module for the same file.
 */
@Tag("full")
class ChartTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final String ONE_REGION =
      """
      {"regions": {"eu-west": {"zones": ["a", "b", "c"]}}}
      """;

  private static final String TWO_REGIONS_AND_WITNESS =
      """
      {
        "cluster": "shop",
        "regions": {
          "eu-west": {
            "zones": ["a", "b", "c"],
            "controllers": 3,
            "location": {"latitude": 53.35, "longitude": -6.26}
          },
          "us-east": {"zones": ["a", "b", "c"], "nodes_per_zone": 2, "partitions": 4},
          "brazil": {"zones": ["a"], "witness": true}
        },
        "residency_domains": {"eu": ["eu-west"]},
        "node_settings": {"store": {"memtable": "16MiB"}},
        "controller_settings": {"scale": {"max-nodes": 4}},
        "scale": {"eu-west": {"nodes_per_zone": 1, "keep": ["eu-west-a-0", "eu-west-b-1-disk2"], "zones": []}}
      }
      """;

  private static final String ROLE = "--set=node_service_account.annotations.role=kms";
  private static final String BACKUP =
      "--set-json=backups={\"eu\":{\"secret\":\"backup\",\"claim\":\"disk\",\"options\":[\"--to\",\"/backup\",\"--key\",\"file:k\"]}}";
  private static final String POD_ANNOTATION = "--set-string=pod_annotations.inject=false";

  @TempDir private Path scratch;

  @ParameterizedTest
  @ValueSource(strings = {ONE_REGION, TWO_REGIONS_AND_WITNESS})
  void render_allObjects_matchApiSchemas(String values) throws Exception {
    Tool schemas =
        Tool.find("kubernetes-validate", "terraform/kubernetes/install-tools.sh installs it");
    Chart chart = chart(values);
    List<String> arguments = new ArrayList<>(List.of("--strict", "--no-warn"));
    for (String region : regions(values)) {
      String rendered =
          chart.render(
              region,
              ROLE,
              POD_ANNOTATION,
              BACKUP,
              "--set-json",
              "access={\"clients\":[{\"podSelector\":{}}],\"servers\":[{\"ipBlock\":{\"cidr\":\"10.0.0.0/8\"}}]}");
      arguments.add(Files.writeString(scratch.resolve(region + ".yaml"), rendered).toString());
    }

    schemas.run(scratch, TIMEOUT, arguments.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {ONE_REGION, TWO_REGIONS_AND_WITNESS})
  void render_servers_equalThoseOfTerraform(String values) throws Exception {
    Chart chart = chart(values);
    JsonNode topology = topology(chart.valuesFile());
    Map<String, JsonNode> files = new TreeMap<>();
    Set<String> pods = new TreeSet<>();
    for (String region : regions(values)) {
      String rendered = chart.render(region);
      for (JsonNode map : Chart.objects(rendered, "ConfigMap")) {
        for (Map.Entry<String, JsonNode> file : map.path("data").properties()) {
          JsonNode content = Chart.YAML.readTree(file.getValue().asText());
          if (file.getKey().equals("world.yaml")) {
            assertThat(content).isEqualTo(yaml(topology.at("/founding/value")));
          } else {
            files.put(file.getKey().replace(".yaml", ""), content);
          }
        }
      }
      Chart.objects(rendered, "StatefulSet").forEach(set -> pods.addAll(pods(set)));
    }

    Map<String, JsonNode> expected = new TreeMap<>();
    for (Map.Entry<String, JsonNode> server : topology.at("/servers/value").properties()) {
      expected.put(server.getKey(), yaml(server.getValue().path("file")));
    }
    assertThat(files).isEqualTo(expected);
    assertThat(pods).isEqualTo(expected.keySet());
  }

  @Test
  void render_backup_runsTheCommandWithoutAServersCertificate() throws Exception {
    JsonNode pod =
        Chart.objects(chart(ONE_REGION).render("eu-west", BACKUP), "Deployment")
            .get(0)
            .at("/spec/template/spec");

    assertThat(pod.at("/containers/0/args"))
        .map(JsonNode::asText)
        .containsExactly(
            "backup",
            "run",
            "--name",
            "eu",
            "--region",
            "eu-west",
            "--to",
            "/backup",
            "--key",
            "file:k");
    assertThat(pod.at("/containers/0/env/0/value").asText())
        .startsWith("eu-west-a-0.isochrone-eu-west.")
        .endsWith(":7400");
    assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
    assertThat(pod.path("volumes").toString()).doesNotContain("isochrone-tls");
  }

  @Test
  void render_oneAuthorityAndRevocation_reachTheServersAsVariables() throws Exception {
    Chart chart = chart(ONE_REGION);
    String shared =
        chart.render(
            "eu-west", "--set", "certificates.client_ca=ca.crt,certificates.revoked=lists");

    assertThat(chart.render("eu-west")).doesNotContain("TLS_SERVER_NAMES", "TLS_CRL");
    assertThat(Chart.objects(shared, "StatefulSet"))
        .isNotEmpty()
        .allSatisfy(set -> {
          JsonNode pod = set.at("/spec/template/spec");
          assertThat(pod.at("/containers/0/env/1/value").asText())
              .matches("\\*\\.isochrone-\\*\\.\\w+\\.svc\\.cluster\\.local");
          assertThat(pod.at("/containers/0/env/2/value").asText()).isEqualTo("tls/revoked.crl");
          assertThat(pod.path("volumes").findValuesAsText("path")).contains("tls/revoked.crl");
        });
  }

  /**
   * Pods must satisfy the restricted pod security standard of Kubernetes and have a read-only root
   * file system.
   */
  @Test
  void render_pods_areRestricted() throws Exception {
    String rendered = chart(ONE_REGION).render("eu-west");
    List<JsonNode> pods = podTemplates(rendered).stream().map(pod -> pod.path("spec")).toList();

    assertThat(pods).hasSize(1 + 3 + 1);
    for (JsonNode pod : pods) {
      JsonNode container = pod.at("/containers/0/securityContext");
      assertThat(pod.path("automountServiceAccountToken").asBoolean(true)).isFalse();
      assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
      assertThat(pod.at("/securityContext/seccompProfile/type").asText())
          .isEqualTo("RuntimeDefault");
      assertThat(container.path("readOnlyRootFilesystem").asBoolean()).isTrue();
      assertThat(container.path("allowPrivilegeEscalation").asBoolean(true)).isFalse();
      assertThat(container.at("/capabilities/drop/0").asText()).isEqualTo("ALL");
    }
  }

  @Test
  void render_nodeSecretAndServices_reachNodesByNameOnly() throws Exception {
    String rendered =
        chart(ONE_REGION)
            .render(
                "eu-west",
                "--set=node_secret=keys,node_settings.security.audit.level=all",
                "--set=access.services[0].ipBlock.cidr=10.9.0.7/32");

    assertThat(Chart.objects(rendered, "Secret")).isEmpty();
    assertThat(Chart.objects(rendered, "StatefulSet"))
        .map(set -> set.at("/spec/template/spec"))
        .filteredOn(pod -> pod.findValuesAsText("secretName").contains("keys"))
        .hasSize(3)
        .allMatch(pod -> pod.findValuesAsText("mountPath").contains("/etc/isochrone-secrets"));
    assertThat(Chart.objects(rendered, "ConfigMap").get(1).at("/data/eu-west-a-0.yaml").asText())
        .contains("level: all");
    assertThat(Chart.objects(rendered, "NetworkPolicy").get(0).at("/spec/egress").toString())
        .contains("10.9.0.7/32");
  }

  @ParameterizedTest
  @CsvSource({
    "--set=node_secret=keys, '', false",
    "--set=node_service_account.name=mine, mine, false",
    ROLE + ", isochrone-eu-west-node, true",
    "'" + ROLE + ",node_service_account.name=mine', mine, true"
  })
  void render_serviceAccount_reachesOnlyNodes(String setting, String name, boolean isCreated)
      throws Exception {
    String rendered = chart(ONE_REGION).render("eu-west", setting);

    assertThat(podTemplates(rendered))
        .map(pod -> pod.at("/spec/serviceAccountName").asText())
        .containsExactlyInAnyOrder(name, name, name, "", "");
    assertThat(Chart.objects(rendered, "ServiceAccount"))
        .hasSize(isCreated ? 1 : 0)
        .allSatisfy(account -> {
          assertThat(account.at("/metadata/name").asText()).isEqualTo(name);
          assertThat(account.at("/metadata/annotations/role").asText()).isEqualTo("kms");
        });
  }

  @Test
  void render_podAnnotations_reachAllPodsAsText() throws Exception {
    Chart chart = chart(ONE_REGION);

    assertThat(podTemplates(chart.render("eu-west", POD_ANNOTATION)))
        .map(pod -> pod.at("/metadata/annotations/inject").textValue())
        .containsOnly("false");
    assertThat(chart.tryRender("eu-west", "--set=pod_annotations.inject=false").text())
        .contains("pod_annotations", "string");
  }

  private static List<JsonNode> podTemplates(String rendered) throws IOException {
    return Stream.concat(
            Chart.objects(rendered, "StatefulSet").stream(),
            Chart.objects(rendered, "Job").stream())
        .map(owner -> owner.at("/spec/template"))
        .toList();
  }

  /** Only callers listed in {@code access} may connect. A rule without peers would allow all. */
  @Test
  void render_networkPolicy_allowsOnlyListedCallers() throws Exception {
    JsonNode policy =
        Chart.objects(chart(ONE_REGION).render("eu-west"), "NetworkPolicy").get(0).path("spec");

    assertThat(policy.path("policyTypes")).hasSize(2);
    assertThat(policy.path("ingress")).hasSize(1);
    assertThat(policy.at("/ingress/0/from")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'eu-west': {'zones': ['a', 'b', 'c']}, 'us-east': {'zones': ['a', 'b', 'c']}}",
        "{'eu-west': {'zones': ['a', 'b']}}",
        "{'eu-west': {'zones': ['a', 'b', 'b']}}",
        "{'eu-west': {'zones': ['a', 'b', 'ctl']}}",
        "{'eu-west': {'zones': ['a', 'b', 'c'], 'replicas': 2}}",
        "{'eu-west': {'zones': ['a', 'b', 'c'], 'controllers': 2}}",
        "{'eu-west': {'zones': ['a', 'b', 'c'], 'controllers': 5}}",
        "{'eu-west': {'zones': ['a', 'b', 'c'], 'partitions': 0}}",
        "{'eu-west': {'zones': ['a'], 'witness': true}}"
      })
  void render_invalidCluster_isRejectedByHelmAndTerraform(String regions) throws Exception {
    Chart chart = chart("{\"regions\": " + regions.replace('\'', '"') + "}");

    Tool.Result terraform = terraform("plan", "-var-file=" + chart.valuesFile(), HOST, TLS);

    assertThat(terraform.text()).contains("Invalid value for variable");
    assertThat(chart.tryRender("eu-west").status()).isNotZero();
  }

  @Test
  void render_failover_reachesOnlyTheJob_andNeedsAnHeir() throws Exception {
    String region = "{\"zones\": [\"a\", \"b\", \"c\"]}";
    Chart three =
        chart("{\"regions\": {\"eu\": %1$s, \"us\": %1$s, \"ap\": %1$s}}".formatted(region));
    String unset = three.render("eu");

    assertThat(unset).doesNotContain("--failover");
    assertThat(three.render("eu", "--set", "failover=automatic"))
        .isEqualTo(unset.replace("\"300\"]", "\"300\", --failover, automatic]"))
        .isNotEqualTo(unset);
    Chart one = chart("{\"failover\": \"automatic\", \"regions\": {\"eu\": %s}}".formatted(region));
    assertThat(one.tryRender("eu").text()).contains("Automatic failover needs");
  }

  /** Kubernetes refuses an upgrade that changes the founding file. */
  @Test
  void upgrade_moreNodes_keepsFoundingFile() throws Exception {
    Chart chart = chart(TWO_REGIONS_AND_WITNESS);
    JsonNode founding = Chart.objects(chart.render("eu-west"), "ConfigMap").get(0);
    Path installed = copyThatFinds(founding);

    String grown = upgrade(chart, installed, "regions.eu-west.nodes_per_zone=2");
    String divided = upgrade(chart, installed, "regions.eu-west.partitions=2");

    assertThat(founding.path("immutable").asBoolean()).isTrue();
    assertThat(Chart.objects(grown, "ConfigMap")).contains(founding);
    assertThat(Chart.objects(grown, "StatefulSet").stream().flatMap(set -> pods(set).stream()))
        .contains("eu-west-a-1", "eu-west-b-1", "eu-west-c-1");
    assertThat(Chart.objects(divided, "ConfigMap")).doesNotContain(founding);
  }

  /** Copies the chart, with a file instead of its question to the Kubernetes API. */
  private Path copyThatFinds(JsonNode object) throws IOException {
    Path copy = Sources.copy("terraform/kubernetes", scratch.resolve("chart"));
    Files.writeString(copy.resolve("found.json"), object.toString());
    Path template = copy.resolve("templates/configuration.yaml");
    Files.writeString(
        template,
        Files.readString(template)
            .replaceFirst("\\(lookup .*\\)", "(.Files.Get \"found.json\" | fromJson)"));
    return copy;
  }

  private static String upgrade(Chart chart, Path copy, String change) throws Exception {
    return chart
        .helm()
        .run(
            copy,
            TIMEOUT,
            "template",
            "eu-west",
            ".",
            "--namespace=" + Chart.NAMESPACE,
            "--values=" + chart.valuesFile(),
            "--set=region=eu-west," + change);
  }

  @Test
  void chartVersion_equalsBuildVersion() throws Exception {
    JsonNode chart =
        Chart.YAML.readTree(
            Files.readString(Sources.root().resolve("terraform/kubernetes/Chart.yaml")));
    String pom = Files.readString(Sources.root().resolve("pom.xml"));

    assertThat(pom)
        .contains("<version>" + chart.path("version").asText() + "</version>")
        .contains("<version>" + chart.path("appVersion").asText() + "</version>");
  }

  private static final String HOST =
      "-var=host={server}.isochrone-{region}." + Chart.NAMESPACE + ".svc.cluster.local";
  private static final String TLS =
      "-var=tls={ca=\"tls/ca.crt\",cert=\"tls/node.crt\",key=\"tls/node.key\",client-ca=\"tls/client-ca.crt\"}";

  private Chart chart(String values) throws IOException {
    return Chart.of(Files.writeString(scratch.resolve("world.tfvars.json"), values));
  }

  private static Set<String> regions(String values) throws IOException {
    Set<String> names = new TreeSet<>();
    new ObjectMapper().readTree(values).path("regions").fieldNames().forEachRemaining(names::add);
    return names;
  }

  private JsonNode topology(Path values) throws Exception {
    Tool.Result result =
        terraform(
            "apply",
            "-auto-approve",
            "-var-file=" + values,
            HOST,
            TLS,
            "-var=data_dir=/var/lib/isochrone");
    assertThat(result.status()).as(result.text()).isZero();
    return new ObjectMapper().readTree(terraform("output", "-json").text());
  }

  private Tool.Result terraform(String... arguments) throws IOException, InterruptedException {
    Path module = scratch.resolve("topology");
    if (!Files.exists(module)) {
      Sources.copy("terraform/modules/topology", module);
      Terraform.find().run(module, TIMEOUT, "init");
    }
    return Terraform.find().tryRun(module, TIMEOUT, arguments);
  }

  private static JsonNode yaml(JsonNode text) throws IOException {
    return Chart.YAML.readTree(text.asText());
  }

  /** Returns the names that Kubernetes gives to the pods of a stateful set. */
  private static List<String> pods(JsonNode set) {
    List<String> names = new ArrayList<>();
    for (int number = 0; number < set.at("/spec/replicas").asInt(); number++) {
      names.add(set.at("/metadata/name").asText() + "-" + number);
    }
    return names;
  }
}
