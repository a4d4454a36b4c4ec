package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.chaos.docs.Pages;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.model.access.BuiltInRole;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes every call and runs every command with every role, and compares the result with
 * docs/reference/permissions.md. The page is the expectation: review each change of it.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PermissionsTest {
  private static final String NO_GRANTS = "none";
  private static final List<String> ROLES =
      List.of(NO_GRANTS, "reader", "writer", "schema", "operator", "admin");
  private static final String TABLES_BEGIN = "## Calls\n";

  private Path dir;
  private SecuredCluster cluster;
  private List<String> conflicts;
  private final SoftAssertions softly = new SoftAssertions();
  private final Map<String, Channels> channels = new HashMap<>();
  private SortedMap<String, MethodDescriptor<?, ?>> methods;

  @BeforeAll
  void start(@TempDir Path scratch) throws Exception {
    dir = scratch;
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    Files.writeString(dir.resolve("password"), "correct horse battery");
    Files.writeString(dir.resolve("rows.jsonl"), "{\"country\":\"FR\",\"id\":3}\n");
    cluster.createOrders();
    cluster.administer(
        "residency create eu --regions eu-west",
        "table create notes --key id:int64 --locality multi-master --policy lww",
        "table create pages --key id:int64 --policy merge --columns views:counter",
        "table create secrets --key id:int64 --pinned eu-west --residency eu",
        "user create alice --password-file " + dir.resolve("password"),
        "grant admin to cert:local",
        "grant admin on notes to cert:scoped");
    for (String role : Stream.concat(ROLES.stream(), Stream.of("scoped")).toList()) {
      channels.put(role, cluster.channels(Optional.of(cluster.issue(role, Optional.empty())), ""));
      cluster.administer("table create old_" + role + " --key id:int64 --pinned eu-west");
      if (BuiltInRole.named(role).isPresent()) {
        cluster.administer("grant " + role + " to cert:" + role);
      }
    }
    conflicts = loseTwoWrites();
    cluster.administer("auth enable");
    methods = Rpcs.servedBy(node("admin"));
  }

  /** Returns the ids of their conflict records. */
  private List<String> loseTwoWrites() {
    cluster.administer("replication pause --from eu-west --to us-east");
    for (String region : List.of("eu-west", "us-east")) {
      cluster.administer("put notes 1 {} --region " + region, "put notes 2 {} --region " + region);
    }
    cluster.administer("replication resume --from eu-west --to us-east");
    return await()
        .atMost(SecuredCluster.DEADLINE)
        .until(
            () ->
                new ObjectMapper()
                    .readTree(cluster.administer("conflicts list notes -o json"))
                    .findValuesAsText("id"),
            ids -> ids.size() == 2);
  }

  @AfterAll
  void stop() {
    channels.values().forEach(Channels::close);
    cluster.close();
  }

  @Test
  void everyMethod_hasADeclaredPermission() {
    assertThat(cluster.servers().node(cluster.node(EU).id()).orElseThrow().permissions().methods())
        .containsExactlyInAnyOrderElementsOf(methods.keySet());
  }

  @Test
  void everyCommand_hasASample() {
    assertThat(SampleCommands.callingCluster())
        .filteredOn(command -> !SampleCommands.WITHOUT_SAMPLE.contains(command))
        .containsExactlyInAnyOrderElementsOf(SampleCommands.in(dir).keySet());
  }

  @Test
  @Tag("full")
  void page_showsWhatEachRoleMayDo() throws Exception {
    Map<String, List<String>> calls = new TreeMap<>();
    for (MethodDescriptor<?, ?> method : methods.values()) {
      List<String> passed = new ArrayList<>();
      for (String role : ROLES) {
        if (Rpcs.call(node(role), method, "orders")
            .filter(PermissionsTest::isNotPermitted)
            .isEmpty()) {
          passed.add(role);
        }
      }
      calls.put(method.getFullMethodName().replace("isochrone.v1.", ""), passed);
    }
    Map<String, List<String>> commands = new TreeMap<>();
    SampleCommands.in(dir)
        .forEach((command, line) ->
            commands.put(command, ROLES.stream().filter(role -> passes(role, line)).toList()));
    String tables =
        TABLES_BEGIN
            + table("gRPC methods", calls)
            + "\n## Commands\n"
            + table("commands", commands);

    Path root = Pages.repository();
    String page = Files.readString(root.resolve("docs/reference/permissions.md"));
    Path observed =
        Files.writeString(
            root.resolve("chaos/target/permissions.md"),
            page.substring(0, page.indexOf(TABLES_BEGIN)) + tables);
    softly.assertAll();
    assertThat(observed)
        .as("if the difference is intended, copy chaos/target/permissions.md to docs")
        .hasSameTextualContentAs(root.resolve("docs/reference/permissions.md"));
  }

  @Test
  void refusal_isTheSameWhetherOrNotAHiddenTableExists() throws Exception {
    for (MethodDescriptor<?, ?> method : methods.values()) {
      assertThat(refusalFor("secrets", method))
          .as(method.getFullMethodName())
          .isEqualTo(refusalFor("missing", method));
    }
    for (String line : SampleCommands.in(dir).values()) {
      if (line.contains(" orders")) {
        SecuredCluster.Result hidden = cluster.runAs("scoped", line);
        SecuredCluster.Result missing =
            cluster.runAs("scoped", line.replace(" orders", " missing"));
        assertThat(hidden)
            .as(line)
            .isEqualTo(
                new SecuredCluster.Result(
                    missing.exit(), missing.output().replace("default.missing", "default.orders")));
        assertThat(hidden.output()).as(line).contains("NOT_PERMITTED");
      }
    }
    assertThat(cluster.runAs("scoped", "table list").output())
        .contains("notes")
        .doesNotContain("orders", "secrets");
  }

  @Test
  void everyMethod_refusesMissingAndForgedTokens() throws Exception {
    for (String token : List.of("", "e30.e30.e30")) {
      try (Channels stranger = cluster.channels(Optional.empty(), token)) {
        for (MethodDescriptor<?, ?> method : methods.values()) {
          assertThat(
                  Rpcs.call(stranger.to(cluster.node(EU).client()), method, "orders")
                      .map(Refusal::code))
              .as(method.getFullMethodName())
              .contains(RefusalCode.NOT_AUTHENTICATED);
        }
      }
    }
  }

  /** A command that passes may still be refused for its arguments, but must not fail otherwise. */
  private boolean passes(String role, String line) {
    SecuredCluster.Result result =
        cluster.runAs(
            role,
            line.replace("ROLE", role)
                .replace("CONFLICT_0", conflicts.get(0))
                .replace("CONFLICT_1", conflicts.get(1)));
    boolean isRefused = result.output().contains("NOT_PERMITTED");
    if (isRefused) {
      softly
          .assertThat(result.exit())
          .as("%s as %s: %s", line, role, result.output())
          .isEqualTo(ExitCode.INPUT.number());
    } else {
      softly
          .assertThat(result.output())
          .as("%s as %s", line, role)
          .doesNotContain("Usage:", "internal error", "no grant");
    }
    if (line.equals("auth disable") && !isRefused) {
      cluster.administer("auth enable --yes");
    }
    return !isRefused;
  }

  private Channel node(String role) {
    return Objects.requireNonNull(channels.get(role)).to(cluster.node(EU).client());
  }

  private static boolean isNotPermitted(Refusal refusal) {
    return refusal.code() == RefusalCode.NOT_PERMITTED;
  }

  /** Has one row for each set of roles, with the names that exactly these roles may use. */
  private static String table(String title, Map<String, List<String>> rolesByName) {
    Map<String, String> rows = new TreeMap<>();
    rolesByName.forEach((name, roles) ->
        rows.merge(
            roles.equals(ROLES) ? "all" : String.join(", ", roles),
            "`" + name + "`",
            (earlier, next) -> earlier + ", " + next));
    StringBuilder table = new StringBuilder("\n| roles | " + title + " |\n|---|---|\n");
    rows.forEach((roles, names) -> table.append("| %s | %s |\n".formatted(roles, names)));
    return table.toString();
  }

  /** The code and message of a refusal, without the name of the table that the request had. */
  private Optional<String> refusalFor(String table, MethodDescriptor<?, ?> method)
      throws Exception {
    return Rpcs.call(node("scoped"), method, table)
        .map(refusal -> refusal.code() + refusal.message().replace("default." + table, "TABLE"));
  }
}
