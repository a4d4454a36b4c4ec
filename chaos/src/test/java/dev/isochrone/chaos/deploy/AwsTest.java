package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.isochrone.chaos.deploy.MockedPlan.Resource;
import dev.isochrone.cli.Main;
import dev.isochrone.region.config.ControllerFile;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.testing.Canary;
import dev.isochrone.wire.tls.Pem;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code terraform/aws} with the schema of the AWS provider, and the first boot of an
 * instance with its user data. Does not use AWS.
 */
@Tag("full")
class AwsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** A directory name that a shell would split and expand. */
  private static final String CA = "it's $HOME; *";

  /**
   * Creates a cluster with an authority, and adds a node. It is not among the module's own tests,
   * because it calls the program {@code aws} of the PATH.
   */
  private static final String GROWTH =
      """
      mock_provider "aws" {
        source = "./tests/mocks"
      }
      variables {
        wrapping_keys = ["arn:aws:kms:eu-west-1:123456789012:key/1234"]
        release = { bucket = "releases", key = "isochrone.tar.gz", sha256 = format("%064d", 0) }
        regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a"], replicas = 1, partitions = 4 } }
      }
      run "created" {}
      run "new_balancer" {
        command = plan
        plan_options {
          replace = [module.region["eu-west-1"].aws_lb.region["nodes"]]
        }
      }
      run "new_key" {
        command = plan
        plan_options {
          replace = [module.region["eu-west-1"].aws_kms_key.region]
        }
      }
      run "grown" {
        variables {
          regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a"], replicas = 1, partitions = 4, nodes_per_zone = 2 } }
        }
      }
      """;

  /**
   * Creates a cluster with the last release's module, and plans it with this one. Needs Terraform
   * 1.11, for {@code state_key}.
   */
  private static final String UPGRADE =
      """
      mock_provider "aws" {
        source = "./tests/mocks"
      }
      variables {
        release = { bucket = "releases-{region}", key = "isochrone.tar.gz", sha256 = format("%064d", 0) }
        regions = {
          eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a"], replicas = 1, location = { latitude = 53.35, longitude = -6.26 } }
          us-east-1 = { cidr = "10.2.0.0/16", zones = ["a"], replicas = 1 }
          us-west-1 = { cidr = "10.3.0.0/16", zones = ["a"], witness = true }
        }
      }
      run "released" {
        state_key = "cluster"
        module {
          source = "../released/terraform/aws"
        }
      }
      run "upgrade" {
        state_key = "cluster"
        command   = plan
      }
      run "removal" {
        state_key = "cluster"
        command   = plan
        variables {
          regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a"], replicas = 1, location = { latitude = 53.35, longitude = -6.26 } } }
        }
      }
      """;

  @TempDir private static Path moduleCopy;

  /**
   * The result of the module's own tests, which run once for all tests of this class; empty until
   * then.
   */
  private static MockedPlan mockedPlan = new MockedPlan(Map.of(), "", List.of());

  @BeforeEach
  void runModuleTests() throws Exception {
    if (mockedPlan.runs().isEmpty()) {
      mockedPlan = runTests(MockAwsProvider.find(), copy(moduleCopy));
    }
  }

  @Test
  void validate_providerSchema_succeeds() throws Exception {
    Path root = Sources.root().resolve("terraform/aws");

    assertThat(MockAwsProvider.find().run(root, TIMEOUT, "validate", ".")).contains("Success!");
  }

  @Test
  void moduleTests_pass() {
    assertThat(mockedPlan.summary()).as("%s", mockedPlan.diagnostics()).startsWith("Success!");
  }

  @Test
  void plan_allResources_satisfyRules() {
    assertThat(mockedPlan.resources("one")).isNotEmpty();
    assertThat(AwsRules.violations(mockedPlan.resources("one"))).isEmpty();
    assertThat(AwsRules.violations(mockedPlan.resources("three"))).isEmpty();
    assertThat(AwsRules.violations(mockedPlan.resources("five"))).isEmpty();
    assertThat(AwsRules.violations(mockedPlan.resources("added"))).isEmpty();
  }

  @Test
  void plan_containsNoSecrets() {
    assertThat(mockedPlan.resources("five"))
        .extracting(Resource::type)
        .doesNotContain("aws_ssm_parameter", "aws_secretsmanager_secret_version", "tls_private_key")
        .doesNotContain("aws_iam_access_key", "aws_key_pair", "random_password");
  }

  @Test
  void plan_changeOfOneRegion_leavesOthersUnchanged() {
    assertThat(mockedPlan.changes("change_of_us-east-1"))
        .isNotEmpty()
        .allMatch(change -> change.contains(" module.region[\"us-east-1\"]."));
  }

  @Test
  void plan_additionOfRegion_changesOnlyTemplatesOfOtherControllers() {
    assertOnly("create", "af-south-1", "addition", "ap-south-1", "eu-west-1", "us-east-1");
  }

  @Test
  void plan_removalOfRegion_changesOnlyTemplatesOfOtherControllers() {
    assertOnly(
        "delete", "af-south-1", "removal_of_added_region", "ap-south-1", "eu-west-1", "us-east-1");
    assertOnly(
        "delete", "us-east-1", "removal_of_first_region", "af-south-1", "ap-south-1", "eu-west-1");
  }

  /**
   * Asserts that a run creates or deletes one region, and only renews the others' founding file.
   */
  private static void assertOnly(String action, String region, String run, String... others) {
    Map<Boolean, List<String>> byRegion =
        mockedPlan.changes(run).stream()
            .collect(Collectors.partitioningBy(change -> change.contains(region)));
    assertThat(byRegion.get(true)).isNotEmpty().allMatch(change -> change.startsWith(action + " "));
    String template = "update module.region[\"%1$s\"].aws_launch_template.server[\"%1$s-ctl-0\"]";
    assertThat(byRegion.get(false))
        .containsExactlyInAnyOrderElementsOf(Stream.of(others).map(template::formatted).toList());
  }

  @Test
  void plan_moreNodesInAddedRegion_changesNoFoundingFile() {
    assertThat(mockedPlan.changes("growth_of_added_region"))
        .isNotEmpty()
        .allMatch(change -> change.startsWith("create module.region[\"af-south-1\"]."));
  }

  @Test
  void plan_stateOfLastRelease_replacesNothingAndProtectsRegions(@TempDir Path scratch)
      throws Exception {
    Path root = Sources.copy("terraform", scratch).resolve("aws");
    Sources.copyReleased("terraform", scratch.resolve("released"));
    Files.writeString(root.resolve("tests/upgrade.tftest.hcl"), UPGRADE);

    MockedPlan plan = runTests(MockAwsProvider.find(), root, "-filter=tests/upgrade.tftest.hcl");

    assertThat(plan.changes("upgrade"))
        .allMatch(
            change -> change.matches("update .*\\.aws_(launch_template|lb_target_group)\\..*"));
    assertThat(plan.runs()).containsKey("upgrade").doesNotContainKey("removal");
    assertThat(plan.diagnostics()).first().asString().contains("us-", "prevent_destroy");
  }

  @Test
  void plan_automaticFailover_changesChecksAndTemplatesOfControllers() {
    assertThat(mockedPlan.changes("automatic_failover"))
        .anyMatch(change -> change.matches("update .*aws_lb_target_group.*"))
        .allMatch(change ->
            change.matches(
                "update .*(aws_lb_target_group|aws_launch_template.*-ctl-).*|create .*checks of the balancer.*"));
  }

  @Test
  void plan_newRelease_replacesNoServer() {
    assertThat(mockedPlan.changes("new_release"))
        .isNotEmpty()
        .allMatch(change -> change.matches("update .*\\.aws_launch_template\\.server.*"));
  }

  @Test
  void plan_upgradeOfOneNode_replacesOnlyItsInstance() {
    assertThat(mockedPlan.changes("upgrade_of_one_node"))
        .filteredOn(change -> !change.contains(".aws_launch_template."))
        .containsExactlyInAnyOrder(
            "delete+create module.region[\"us-east-1\"].aws_instance.server[\"us-east-1-b-0\"]",
            "update module.region[\"us-east-1\"].aws_volume_attachment.data[\"us-east-1-b-0\"]");
  }

  @Test
  void plan_moreNodesAndLargerVolumes_stopsNoServer() {
    assertThat(mockedPlan.changes("change_of_us-east-1"))
        .filteredOn(change -> change.contains(".aws_instance."))
        .hasSize(5)
        .allMatch(change -> change.startsWith("create "));
  }

  @Test
  void plan_newVolume_replacesItsInstance() {
    assertThat(mockedPlan.changes("new_volume"))
        .filteredOn(change -> change.contains(".aws_instance."))
        .containsExactly(
            "delete+create module.region[\"eu-west-1\"].aws_instance.server[\"eu-west-1-b-0\"]");
  }

  @Test
  void violations_modifiedModule_areReported(@TempDir Path scratch) throws Exception {
    Path root = copy(scratch);
    replace(root, "region/servers.tf", "encrypted         = true", "encrypted = false");
    replace(root, "region/servers.tf", "http_tokens                 = \"required\"", "");
    replace(
        root,
        "region/firewall.tf",
        "cidr_ipv4         = each.value[1]",
        "cidr_ipv4 = \"0.0.0.0/0\"");
    replace(
        root,
        "region/network.tf",
        "route_table\" \"region\" {\n  region = var.region",
        "route_table\" \"region\" {");
    replace(root, "region/balancer.tf", "preserve_client_ip = true", "");
    replace(root, "region/balancer.tf", "[aws_subnet.zone]", "[]");
    replace(root, "main.tf", "= local.world", "= module.topology.founding");

    MockedPlan modified = runTests(MockAwsProvider.find(), root, "-filter=tests/three.tftest.hcl");

    assertThat(AwsRules.violations(modified.resources("three")))
        .contains(
            "module.region[\"us-east-1\"].aws_ebs_volume.data[\"us-east-1-a-0\"] is not encrypted",
            "module.region[\"us-east-1\"].aws_launch_template.server[\"us-east-1-a-0\"] does not require session tokens for instance metadata",
            "module.region[\"us-east-1\"].aws_route_table.region is in another region")
        .anyMatch(broken -> broken.endsWith(" is open to the world"))
        .anyMatch(broken -> broken.endsWith(" hides the addresses of clients"))
        .anyMatch(broken -> broken.endsWith(" does not wait for the subnet of its address"));
    assertThat(modified.changes("change_of_us-east-1"))
        .anyMatch(change -> change.contains("aws_launch_template.server[\"eu-west-1-ctl-0\"]"));
  }

  @Test
  void boot_controller_waitsForCertificateAndCreatesCluster(@TempDir Path root) throws Exception {
    Instance instance = Instance.of(template("eu-west-1-ctl-0"), root);
    instance.provideRelease(/* hasExpectedChecksum= */ true);

    assertThat(instance.boot().text()).contains("waiting for the data volume");
    instance.attachVolume();
    assertThat(instance.boot().status()).isNotZero();
    assertThat(instance.calls()).noneMatch(call -> call.startsWith("systemctl enable"));

    instance.createCertificates(certificate("eu-west-1-ctl-0"));
    assertThat(instance.boot().status()).isZero();
    assertThat(instance.calls())
        .containsOnlyOnce("mkfs.xfs -L isochrone /dev/sdf")
        .contains(
            "systemctl enable --now --no-block /opt/isochrone/systemd/isochrone-controller.service")
        .filteredOn(call -> call.startsWith("aws s3"))
        .hasSize(1);
    assertThat(instance.calls())
        .last()
        .asString()
        .startsWith("isochrone init -f /etc/isochrone/world.yaml");

    ControllerFile.Settings settings =
        ControllerFile.read(instance.file("etc/isochrone/server.yaml"), EnvironmentOverrides.NONE);
    assertThat(settings.config().voters()).hasSize(3);
  }

  @Test
  void boot_controllerOfAddedRegion_addsItOnce(@TempDir Path root) throws Exception {
    Instance instance = Instance.of(template("removed", "af-south-1-ctl-0"), root);
    instance.attachVolume();
    instance.provideRelease(/* hasExpectedChecksum= */ true);
    instance.createCertificates(certificate("removed", "af-south-1-ctl-0"));

    assertThat(instance.boot().status()).isZero();
    assertThat(instance.boot().status()).isZero();

    assertThat(instance.calls())
        .filteredOn(call -> call.startsWith("isochrone "))
        .singleElement()
        .asString()
        .startsWith("isochrone region add /etc/isochrone/world.yaml --tls-ca ");
    FoundingFile world = FoundingFile.read(instance.file("etc/isochrone/world.yaml"));
    assertThat(world.regions()).containsOnlyKeys("af-south-1", "ap-south-1", "eu-west-1");
    assertThat(world.laterSpecs())
        .extracting(spec -> spec.region().name())
        .containsExactly("af-south-1");
  }

  @Test
  void boot_node_writesValidConfiguration(@TempDir Path root) throws Exception {
    Instance instance = Instance.of(template("us-east-1-b-0"), root);
    instance.attachVolume();
    instance.provideRelease(/* hasExpectedChecksum= */ true);
    instance.createCertificates(certificate("us-east-1-b-0"));

    assertThat(instance.boot().status()).isZero();

    assertThat(instance.calls()).last().asString().endsWith("systemd/isochrone-node.service");
    NodeFile.Settings settings =
        NodeFile.read(instance.file("etc/isochrone/server.yaml"), EnvironmentOverrides.NONE);
    assertThat(settings.config().node().name()).isEqualTo("us-east-1-b-0");
  }

  @Test
  void boot_wrongChecksum_installsNothing(@TempDir Path root) throws Exception {
    Instance instance = Instance.of(template("us-east-1-b-0"), root);
    instance.attachVolume();
    instance.provideRelease(/* hasExpectedChecksum= */ false);

    assertThat(instance.boot().text()).contains("FAILED");
    assertThat(instance.file("opt")).isEmptyDirectory();
  }

  @Test
  void apply_withAuthority_certifiesOnlyNewAndChangedServers(@TempDir Path scratch)
      throws Exception {
    Instance instance = certifiedController(scratch);
    int earlierCalls = instance.calls().size();
    Path root = copy(scratch.resolve("module"));
    Files.move(instance.file("ca"), root.resolve(CA));
    Files.writeString(root.resolve("tests/growth.tftest.hcl"), GROWTH);
    Tool terraform =
        MockAwsProvider.find()
            .with(
                Map.of(
                    "CHECKPOINT_DISABLE", "1", "PATH", path(instance), "TF_VAR_ca_directory", CA));

    MockedPlan growth = runTests(terraform, root, "-filter=tests/growth.tftest.hcl");

    assertThat(growth.summary()).as("%s", growth.diagnostics()).startsWith("Success!");
    assertThat(instance.calls().stream().skip(earlierCalls))
        .filteredOn(call -> call.contains("/node.key "))
        .map(call -> call.replaceAll(".* --name /isochrone/isochrone/([^/]+)/.*", "$1"))
        .containsExactlyInAnyOrder("eu-west-1-ctl-0", "eu-west-1-a-0", "eu-west-1-a-1");
    assertThat(growth.changes("new_balancer"))
        .filteredOn(change -> change.contains(".certificate["))
        .containsExactly("delete+create terraform_data.certificate[\"eu-west-1-a-0\"]");
    assertThat(growth.changes("new_key"))
        .filteredOn(change -> change.contains(".certificate["))
        .hasSize(2);
    assertThat(growth.resources("grown"))
        .filteredOn(resource -> resource.address().matches(".*(wrapping_keys\\[|\"kms\").*"))
        .extracting(resource -> resource.address().replaceAll(".*\\[", "["))
        .containsExactlyInAnyOrder("[\"kms\"]", "[\"eu-west-1-a-0\"]", "[\"eu-west-1-a-1\"]");
    assertThat(growth.runs().toString()).doesNotContain("-----BEGIN");
    for (Path file :
        List.of(
            root.resolve(CA).resolve("ca.key"),
            instance.file("store/isochrone/isochrone/eu-west-1-a-1/node.key"))) {
      Canary key = Canary.endOf(((ECPrivateKey) Pem.key(file)).getS().toByteArray());
      Canary line = new Canary(Files.readAllLines(file).get(2)); // User data is base64 again.
      assertThat(key.findIn(file)).as("control").isNotEmpty();
      byte[] state = growth.runs().toString().getBytes(StandardCharsets.UTF_8);
      assertThat(key.isIn(state) || line.isIn(state)).as("%s in state or plan", file).isFalse();
    }
  }

  @Test
  void certify_otherAuthorityThanServersOfAnyRegion_storesNothing(@TempDir Path root)
      throws Exception {
    Instance instance = certifiedController(root);
    assertThat(Main.run("cert", "ca", "--out", root.resolve("other").toString())).isZero();
    Tool certify =
        new Tool(
            Sources.root().resolve("terraform/aws/certify.sh"),
            Map.of(
                "PATH", path(instance),
                "CERTIFY_SERVER", certificate("us-east-1-a-0").strip(),
                "CERTIFY_LIKE",
                    certificate("ap-south-1-ctl-0") + certificate("eu-west-1-ctl-0").strip()));

    Tool.Result result = certify.tryRun(root, TIMEOUT, "other");

    assertThat(result.status()).isNotZero();
    assertThat(result.text()).contains("trust another authority");
    assertThat(instance.file("store/isochrone/isochrone/us-east-1-a-0")).doesNotExist();
  }

  @Test
  void plan_withoutAuthority_certifiesNothing() {
    assertThat(mockedPlan.resources("three"))
        .noneMatch(resource -> resource.address().startsWith("terraform_data.certificate"));
  }

  /** Returns an instance that certify.sh has certified with the authority in {@code ca}. */
  private static Instance certifiedController(Path root) throws Exception {
    Instance instance = Instance.of(template("eu-west-1-ctl-0"), root);
    instance.createCertificates(certificate("eu-west-1-ctl-0"));
    Files.delete(instance.file("operator/terraform"));
    return instance;
  }

  /** Returns a PATH with this build's {@code isochrone} and the instance's fake {@code aws}. */
  private static String path(Instance instance) {
    return instance.file("operator") + ":" + instance.file("bin") + ":" + System.getenv("PATH");
  }

  private static String certificate(String server) {
    return certificate("three", server);
  }

  /** Returns the server's line of the output that certify.sh reads. */
  private static String certificate(String run, String server) {
    String all = mockedPlan.output(run, "certificates").asText();
    return all.lines().filter(line -> line.contains(" " + server + " ")).findAny().orElseThrow()
        + "\n";
  }

  private static JsonNode template(String server) {
    return template("three", server);
  }

  private static JsonNode template(String run, String server) {
    return mockedPlan.resources(run).stream()
        .filter(resource ->
            resource.address().endsWith("aws_launch_template.server[\"" + server + "\"]"))
        .findAny()
        .orElseThrow()
        .values();
  }

  /** Copies the module, and allows to destroy its resources. */
  private static Path copy(Path scratch) throws IOException {
    Path root = Sources.copy("terraform", scratch).resolve("aws");
    Files.copy(root.resolve("region/tear-down.txt"), root.resolve("region/tear_down_override.tf"));
    return root;
  }

  private static void replace(Path root, String file, String original, String replacement)
      throws IOException {
    Path path = root.resolve(file);
    String text = Files.readString(path);
    assertThat(text).as(file).contains(original);
    Files.writeString(path, text.replace(original, replacement));
  }

  private static MockedPlan runTests(Tool terraform, Path root, String... more) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("test", ".", "-json", "-verbose"));
    arguments.addAll(List.of(more));
    return MockedPlan.of(terraform.tryRun(root, TIMEOUT, arguments.toArray(String[]::new)).text());
  }
}
