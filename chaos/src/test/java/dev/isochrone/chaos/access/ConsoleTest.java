package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.io.Resources;
import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.chaos.console.Browser;
import dev.isochrone.chaos.docs.Pages;
import dev.isochrone.cli.demo.DemoConsoles;
import dev.isochrone.cli.server.HttpPages;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.CallerCertificatePolicy;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.access.Caller;
import dev.isochrone.wire.cluster.NodeSample;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.boot.FrontEnd;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.openqa.selenium.Keys;

/**
 * The console of a cluster with TLS and access control: in Chromium, and over plain HTTP requests.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(300)
class ConsoleTest {
  private static final String PASSWORD = "correct horse battery";
  private static final String MARKUP = "<img src=x onerror=alert(1)><b>bold";
  private static final ObjectMapper JSON = new ObjectMapper();

  private Path dir;
  private SecuredCluster cluster;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path scratch) throws Exception {
    dir = scratch;
    browser = new Browser(dir);
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    DemoConsoles.serve(cluster.servers(), /* hasControllers= */ true);
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    cluster.createOrders();
    cluster.administer(
        "residency create eu --regions eu-west",
        "table create notes --key id --locality multi-master --policy lww",
        "table create secrets --key id --pinned eu-west --residency eu",
        "user create root --password-file " + password,
        "user create reader1 --password-file " + password,
        "grant admin to cert:local",
        "grant admin to root",
        "grant reader on orders to reader1",
        "grant reader on orders to cert:clerk",
        "put orders FR/1 {\"item\":\"tea\"}",
        "put orders FR/1 {\"item\":\"coffee\",\"count\":9007199254740993}",
        "put secrets planted-key {\"word\":\"planted-value\"}",
        "feed create mailer orders",
        "auth enable");
    var _ = cluster.issue("clerk", Optional.empty());
    try (Sql sql =
        cluster.connectSql(EU, "root", URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8))) {
      sql.run(
          "CREATE TABLE people (id int PRIMARY KEY, email text NOT NULL UNIQUE); INSERT INTO people VALUES (1, 'ada@example.org')");
    }
  }

  @AfterAll
  void stop() {
    if (browser != null) { // Null if Chromium is missing.
      browser.close();
      cluster.close();
    }
  }

  @AfterEach
  void browser_hasLoggedNoError() {
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  void everyPage_inBothThemesAndANarrowWindow_showsItsContent() throws Exception {
    logIn("root");
    Map<String, List<String>> pages =
        Map.of(
            "world", List.of("eu-west → us-east", "streaming", "1 of 1 nodes", "B/s"),
            "health",
                List.of(
                    "has only the region eu-west",
                    "us-east-a",
                    "Mean latency",
                    "No replica is moving"),
            "tables", List.of("default.secrets", "pinned to eu-west"),
            "tables?table=people", List.of("people_email_key", "unique", "not null"),
            "row?table=orders&key=FR/1",
                List.of("home", "us-east-a", "9007199254740993", "\"tea\""),
            "conflicts?table=orders", List.of("No write to orders was lost"),
            "failover", List.of("If us-east fails now", "Lacks changes"),
            "sql", List.of("Results appear here"),
            "activity", List.of("INSERT INTO people", "mailer", "No backup has run"));
    for (Map.Entry<String, List<String>> page : pages.entrySet()) {
      browser.emulate(1_100, "light");
      open(page.getKey(), page.getValue().toArray(String[]::new));
      browser.awaitNoText("Loading");
      for (String look : List.of("1100-light", "1100-dark", "400-light")) {
        int width = Integer.parseInt(look.substring(0, look.indexOf('-')));
        browser.emulate(width, look.substring(look.indexOf('-') + 1));
        await()
            .atMost(DEADLINE)
            .pollInSameThread()
            .until(() ->
                Integer.parseInt(browser.evaluate("document.documentElement.scrollWidth"))
                    <= width);
        browser.saveScreenshot(
            Pages.repository()
                .resolve(
                    "chaos/target/console/"
                        + page.getKey().replaceAll("\\W+", "-")
                        + "-"
                        + look
                        + ".png"));
      }
    }
    browser.emulate(1_100, "light");
  }

  @Test
  void reader_seesOnlyTheTablesOfItsGrants() {
    logIn("reader1");

    open("tables", "default.orders", "The rows are not counted");
    assertThat(browser.text()).doesNotContain("secrets", "notes", "people");
    open("row?table=secrets&key=planted-key", "NOT_PERMITTED");
    open("row?table=orders&key=FR/1", "coffee", "no grant of the action history");
    open("world", "Lag and throughput need the action monitor");
    browser.change("Stop us-east");
    browser.awaitText("no grant of the action operate");
    open("health", "NOT_PERMITTED");
    runSql("SELECT * FROM secrets");
    browser.awaitText("42");
    assertThat(browser.text()).doesNotContain("planted");

    cluster.administer("grant reader on notes to reader1");
    open("tables", "default.notes");
    cluster.administer("revoke reader on notes from reader1");
    browser.awaitNoText("default.notes");
  }

  @Test
  void activity_showsABlockerOfAnotherRegion_andEndsItAfterAConfirmation() throws Exception {
    String password = URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8);
    try (Sql holder = cluster.connectSql(US, "root", password);
        Sql waiter = cluster.connectSql(EU, "root", password)) {
      String terminate =
          "SELECT pg_terminate_backend(%s)"
              .formatted(holder.rows("SELECT pg_backend_pid()").get(0));
      logIn("root");
      holder.run("BEGIN", "DELETE FROM people WHERE id = 1");
      var waiting = waiter.start("SELECT FROM people WHERE id = 1 FOR UPDATE");
      assertThat(
              call(EU, SecuredCluster.LOCAL, "sql", Map.of("text", terminate))
                  .at("/value/needsConfirmation")
                  .asBoolean())
          .isTrue();
      assertThat(
              call(
                      EU,
                      "clerk",
                      "sql",
                      Map.of("text", terminate, "confirmation", new UUID(0, 1).toString()))
                  .at("/value/failure/state")
                  .asText())
          .isEqualTo("42501");

      open("activity", "idle in transaction", "root at us-east-a", "DELETE FROM people");
      browser.saveScreenshot(Pages.repository().resolve("chaos/target/console/blocker.png"));
      browser.change("End session");

      assertThat(waiting.get()).isEqualTo("00000");
      browser.awaitText("No session that you may see waits");
    }
  }

  @Test
  void activity_showsLongWork_andCancelsItAfterAConfirmation() throws Exception {
    String password = URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8);
    try (Sql holder = cluster.connectSql(US, "root", password);
        Sql eraser = cluster.connectSql(US, "root", password)) {
      logIn("root");
      holder.run("BEGIN", "SELECT FROM people WHERE id = 1 FOR UPDATE");
      var erasure = eraser.start("SELECT erase('people', 1)");

      open("activity", "erasure in", "0 keys");
      browser.saveScreenshot(Pages.repository().resolve("chaos/target/console/work.png"));
      browser.change("Cancel statement");

      assertThat(erasure.get()).isEqualTo("57014");
      browser.awaitText("No node copies, indexes, verifies or erases rows");
    }
  }

  @Test
  void activity_advisesOnLocalities_withinTheGrants() throws Exception {
    String password = URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8);
    try (Sql america = cluster.connectSql(US, "root", password);
        Sql europe = cluster.connectSql(EU, "root", password)) {
      america.run(
          "CREATE TABLE firms (id int PRIMARY KEY); CREATE TABLE sites (firm int REFERENCES firms)");
      europe.run("INSERT INTO firms VALUES (1)");
      assertThat(europe.rows("SELECT query FROM isochrone_remote_statements WHERE round_trips > 0"))
          .contains("INSERT INTO firms VALUES ($1)");
      logIn("root");
      open("activity", "sites SET (home_of = 'firm')", "needs us-east for rows of firms");
      browser.saveScreenshot(Pages.repository().resolve("chaos/target/console/locality.png"));

      logIn("reader1");
      open("activity", "There is no change to propose", "No counted statement crosses regions");
      america.run("DROP TABLE sites, firms");
    }
  }

  @Test
  void statements_countOnceAtTheirOwnNode_withTheirCommit() throws Exception {
    String password = URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8);
    try (Sql america = cluster.connectSql(US, "root", password);
        Sql europe = cluster.connectSql(EU, "root", password)) {
      america.run(
          "CREATE TABLE near (id int PRIMARY KEY)",
          "CREATE TABLE prices (id int PRIMARY KEY) WITH (locality = 'global')");
      NodeSample.Statements inAmerica = statementsAt("us-east-a");
      NodeSample.Statements inEurope = statementsAt("eu-west-a");

      america.run(
          "SELECT 1",
          "SELECT FROM pg_stat_activity",
          "BEGIN",
          "INSERT INTO near VALUES (1)",
          "SELECT FROM near",
          "COMMIT");
      america.run("BEGIN", "INSERT INTO prices VALUES (1)", "COMMIT");
      europe.run("INSERT INTO near VALUES (2)", "SELECT FROM near WHERE id = 2");

      assertThat(statementsAt("us-east-a").minus(inAmerica))
          .isEqualTo(new NodeSample.Statements(2, 1));
      assertThat(statementsAt("eu-west-a").minus(inEurope))
          .isEqualTo(new NodeSample.Statements(0, 2));
      logIn("root");
      open("world", "% local", "% of");
      america.run("DROP TABLE near, prices");
    }
  }

  private NodeSample.Statements statementsAt(String node) {
    return cluster
        .servers()
        .node(new NodeId(node))
        .orElseThrow()
        .frontEnd()
        .sql()
        .requests()
        .withTables();
  }

  @Test
  void map_ofTwoToEightRegions_hasNoLabelThatTouchesAnything() throws Exception {
    logIn("root");
    open("sql", "Results appear here");
    String script =
        Resources.toString(
            Resources.getResource("console/map-collisions.js"), StandardCharsets.UTF_8);
    for (String names :
        List.of(
            "eu-west us-east ap-south sa-east ap-northeast us-west af-south australia",
            "eu-west eu-central eu-north eu-south eu-west-2 us-east eu-central-2 northamerica-northeast1",
            "a b c d e f g h")) {
      for (int count = 2; count <= 8; count++) {
        assertThat(browser.evaluate("(%s)('%s'.split(' ', %s))".formatted(script, names, count)))
            .as("%s of %s", count, names)
            .isEqualTo("[]");
      }
    }
    browser.open("about:blank");
  }

  @Test
  void login_withAWrongPassword_saysSo() {
    logOut();
    browser.fill("[name=user]", "root");
    browser.fill("[name=password]", "not the password" + Keys.ENTER);

    browser.awaitText("the user or the password is wrong");
  }

  @Test
  void conflict_fullOfMarkup_staysTextAndIsReplayedByKeyboard() throws Exception {
    cluster.administer("replication pause --from eu-west --to us-east");
    for (Region region : List.of(EU, US)) {
      try (IsochroneClient client =
          IsochroneClient.connect(
              cluster.config(region).withTls(cluster.certificate(SecuredCluster.LOCAL)))) {
        var _ = client.table("notes").put(MARKUP, Document.of(Map.of(MARKUP, MARKUP + region)));
      }
    }
    cluster.administer("replication resume --from eu-west --to us-east");
    logIn("root");

    open("conflicts?table=notes", "Loser", "Winner", MARKUP + EU, MARKUP + US);
    assertThat(browser.evaluate("document.querySelectorAll('main img, main b').length"))
        .isEqualTo("0");
    tabTo("Replay");
    browser.press(Keys.ENTER);
    browser.awaitText("Replay?");
    browser.press(Keys.ENTER); // Cancel has the focus.
    browser.awaitNoText("Replay?");
    assertThat(cluster.administer("conflicts list notes")).contains("recorded");
    browser.press(Keys.ENTER);
    browser.awaitText("Replay?");
    browser.press(Keys.TAB, Keys.ENTER);
    browser.awaitText("replayed");
    tabTo("Where is this row?");
    browser.press(Keys.ENTER);
    browser.awaitText("Copies", MARKUP + EU);
    assertThat(browser.evaluate("document.querySelectorAll('main img, main b').length"))
        .isEqualTo("0");
  }

  @Test
  void sql_thatWrites_runsOnceAndOnlyAfterAConfirmation() {
    logIn("root");
    String inserts =
        "BEGIN READ WRITE; INSERT INTO people VALUES (2, 'b'); COMMIT; INSERT INTO people VALUES (3, 'c')";

    runSql(inserts);
    browser.awaitText("Run?");
    browser.click("Cancel");
    browser.awaitNoText("Run?");
    runSql("SELECT 'only ' || count(*) FROM people");
    browser.awaitText("only 1");
    runSql(inserts);
    browser.awaitText("Run?");
    browser.click("Run");
    browser.awaitText("INSERT 0 1");
    runSql("SELECT 'now ' || count(*) FROM people; SELECT * FROM generate_series(1, 5000); BEGIN");
    browser.awaitText("now 3", "The first 1,000 rows", "was rolled back");
  }

  @Test
  void sql_planAndDownload_showRegionsAndRunNoFormula() throws Exception {
    logIn("root");
    open("sql", "Editor");
    browser.fill("textarea", "SELECT count(*) FROM orders");
    browser.click("Explain and measure");
    browser.awaitText("Age: unknown"); // The table is not transactional, so a copy is scanned.
    await()
        .atMost(DEADLINE)
        .pollInSameThread()
        .until(
            () -> browser.evaluate("document.querySelector('mark')?.innerText").equals("eu-west"));

    runSql(
        "SELECT '=1+1' AS \"@sum\", ' -2,\";=3' AS b, -3 AS c, NULL AS d, '" + MARKUP + "' AS e");
    browser.awaitText("1 row", "@sum");
    browser.click("Download CSV");

    Path file = dir.resolve("result.csv");
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(file)
                .content(StandardCharsets.UTF_8)
                .isEqualTo(
                    "\uFEFF\"'@sum\",\"b\",\"c\",\"d\",\"e\"\r\n\"'=1+1\",\"' -2,\"\";'=3\",-3,,\""
                        + MARKUP
                        + "\"\r\n"));
    assertThat(browser.evaluate("document.querySelectorAll('main img, main b').length"))
        .isEqualTo("0");
  }

  @Test
  void sql_confirmedRequestThatArrivesTwice_runsOnce() throws Exception {
    Map<String, String> request =
        Map.of(
            "text",
            "UPDATE people SET email = email || '!' WHERE id = 1 RETURNING email",
            "confirmation",
            UUID.randomUUID().toString());

    assertThat(call(EU, "local", "sql", request).toString()).contains("ada@example.org!");
    assertThat(call(EU, "local", "sql", request).at("/error/code").asText())
        .isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void sql_manyResultsWithoutRows_endAtTheLimit() throws Exception {
    String text =
        "PREPARE p AS SELECT 1" + ",1".repeat(1_500) + " WHERE false;" + "EXECUTE p;".repeat(5_000);

    assertThat(call(EU, "local", "sql", Map.of("text", text)).at("/value/failure/state").asText())
        .isEqualTo("54000");
  }

  @Test
  void demoButtons_cutALinkAndStopARegion_showOnThePages() {
    logIn("root");
    open("world", "streaming");
    browser.change("Cut eu-west ↔ us-east");
    browser.awaitText("paused by an operator");
    cluster.administer("put orders US/7 {}");
    open("failover", "If us-east fails now");
    browser.click("Count by table for us-east");
    browser.awaitText("default.orders\n", "Lost writes");
    assertThat(browser.text())
        .containsPattern("default.orders\\s+eu-west\\s+\\S+ \\S+ UTC\\s+1\\s");

    open("world", "paused");
    browser.change("Mend eu-west ↔ us-east");
    browser.awaitNoText("paused");
    browser.change("Stop us-east");
    browser.awaitText("away", "stale since");
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.runAs("local", "status").output())
                .contains("us-east-a, by 1 of 1 nodes"));
    browser.change("Bring back us-east");
    browser.awaitNoText("stale since");
    await().atMost(DEADLINE).until(cluster.servers()::hasLeaders);
    cluster.administer("put orders US/8 {}");
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.runAs("local", "status").output()).doesNotContain("suspected"));
  }

  @Test
  void request_ofAnotherSiteOrHost_isRefused() throws Exception {
    String own = address(EU).toString();
    String post =
        "POST /api/tables HTTP/1.1\r\nContent-Length: 0\r\nHost: %s\r\n%sContent-Type: %s\r\n\r\n";
    String origin = "Origin: https://%s\r\n";

    assertThat(send(EU, "local", post.formatted(own, origin.formatted(own), "application/json")))
        .startsWith("HTTP/1.1 200")
        .contains("default.secrets", "default-src 'none'", "frame-ancestors 'none'");
    assertThat(
            List.of(
                post.formatted(own, origin.formatted("other.example"), "application/json"),
                post.formatted(own, "Origin: null\r\n", "application/json"),
                post.formatted(own, "", "application/json"),
                post.formatted(own, origin.formatted(own), "text/plain"),
                post.formatted(own, origin.formatted(own), "application/json")
                    .replace("POST", "GET")))
        .allSatisfy(request -> assertThat(send(EU, "local", request)).startsWith("HTTP/1.1 403"));
    assertThat(
            send(
                EU,
                "local",
                post.formatted(
                    "other.example", origin.formatted("other.example"), "application/json")))
        .startsWith("HTTP/1.1 421");
    assertThat(send(EU, "local", "GET /../Console.class HTTP/1.1\r\nHost: " + own + "\r\n\r\n"))
        .startsWith("HTTP/1.1 404");
  }

  @Test
  void certificate_hasItsOwnRightsAndNameAtOtherNodes() throws Exception {
    assertThat(call(US, "clerk", "row", Map.of("table", "orders", "key", "FR/1")).toString())
        .contains("coffee");
    assertThat(call(US, "clerk", "tables", Map.of()).findValuesAsText("name"))
        .containsExactly("default.orders");

    assertThat(
            call(US, "clerk", "history", Map.of("table", "orders", "key", "FR/1"))
                .at("/error/code")
                .asText())
        .isEqualTo("NOT_PERMITTED");

    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(cluster.administer("audit export").lines())
                .anySatisfy(line ->
                    assertThat(line)
                        .contains(
                            "cert:clerk", "History/ListVersions", "eu-west-a", "NOT_PERMITTED")));
  }

  @Test
  void rows_ofAnotherDomain_doNotPassThroughTheConsole() throws Exception {
    Map<String, String> row =
        Map.of("table", "secrets", "key", "planted-key", "text", "SELECT * FROM secrets");
    assertThat(call(EU, "local", "row", row).toString()).contains("planted-value");
    assertThat(call(EU, "local", "hot", row).has("value")).isTrue();

    for (String name : List.of("row", "history", "hot", "conflicts", "sql")) {
      assertThat(call(US, "local", name, row).toString())
          .as(name)
          .contains("NOT_RESIDENT")
          .doesNotContain("planted");
    }
  }

  @Test
  void servingNode_ofADelegatedCall_guardsTheBorderItself() throws Exception {
    FrontEnd node = cluster.servers().node(cluster.node(US).id()).orElseThrow().frontEnd();
    String token =
        call(US, "clerk", "login", Map.of("user", "root", "password", PASSWORD))
            .path("value")
            .asText();
    Caller caller =
        node.access()
            .callerOf(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                null,
                "Bearer " + token);

    try (IsochroneClient client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(node.self().client().address()),
            node.delegations().channelsFor(caller))) {
      Table secrets = client.table("secrets");

      assertThat(client.table("orders").get("FR/1").isFound()).isTrue();
      assertThat(SecuredCluster.refusalOf(() -> secrets.get("planted-key")))
          .contains(RefusalCode.NOT_RESIDENT);
      assertThat(SecuredCluster.refusalOf(() -> secrets.history("planted-key")))
          .contains(RefusalCode.NOT_RESIDENT);
    }
  }

  @Test
  void portForServers_withoutADelegation_servesNoCallOfClients() throws Exception {
    TlsConfig server = cluster.servers().certificates().orElseThrow().ofServer("us-east-a");
    try (Channels channels = cluster.channels(Optional.of(server), "")) {
      var stub = ClusterGrpc.newBlockingStub(channels.to(cluster.node(EU).internal()));

      assertThat(SecuredCluster.refusalOf(() -> stub.status(StatusRequest.getDefaultInstance())))
          .contains(RefusalCode.NOT_SUPPORTED);
    }
  }

  private void logOut() {
    browser.open(HttpPages.url(address(EU), /* hasTls= */ true));
    browser.awaitText("Log ");
    if (browser.text().contains("Log out")) {
      browser.click("Log out");
    }
  }

  private void logIn(String user) {
    logOut();
    browser.fill("[name=user]", user);
    browser.fill("[name=password]", PASSWORD + Keys.ENTER);
    browser.awaitText("eu-west-a · " + user);
  }

  private void open(String page, String... texts) {
    browser.open(HttpPages.url(address(EU), /* hasTls= */ true) + "#" + page);
    browser.awaitText(texts);
  }

  private void runSql(String text) {
    open("sql", "Editor");
    browser.fill("textarea", text + Keys.chord(Keys.CONTROL, Keys.ENTER));
  }

  private void tabTo(String label) {
    await()
        .atMost(DEADLINE)
        .pollInSameThread()
        .until(() -> {
          browser.press(Keys.TAB);
          return browser.evaluate("document.activeElement.innerText").equals(label);
        });
  }

  private Address address(Region region) {
    Endpoint client = cluster.node(region).client();
    return new Address(client.host(), client.port() + HttpPages.PORT_OFFSET);
  }

  private JsonNode call(
      Region region, String certificate, String name, Map<String, String> arguments)
      throws Exception {
    String body = JSON.writeValueAsString(arguments);
    String response =
        send(
            region,
            certificate,
            "POST /api/%s HTTP/1.1\r\nHost: %s\r\nOrigin: https://%s\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s"
                .formatted(name, address(region), address(region), body.length(), body));
    return JSON.readTree(response.substring(response.indexOf("\r\n\r\n")));
  }

  /** The JDK's HTTP client would not send another host. */
  private String send(Region region, String certificate, String request) throws Exception {
    SSLContext tls =
        CallerCertificatePolicy.createContext(
            new ListenConfig.Tls(
                Credentials.open(cluster.certificate(certificate)), ListenConfig.Callers.CLIENTS));
    try (Socket socket =
        tls.getSocketFactory().createSocket(address(region).host(), address(region).port())) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
