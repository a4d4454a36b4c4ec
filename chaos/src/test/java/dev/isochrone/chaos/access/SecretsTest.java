package dev.isochrone.chaos.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.local.LocalClusterOption;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.testing.Canary;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.Pem;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants secrets in a cluster of processes that log all they can, and searches everything that the
 * servers and commands have produced.
 */
@Tag("full")
@Tag("processes")
@Timeout(400)
class SecretsTest {

  private static final String NODE = "eu-west-a";

  private final Map<String, Canary> secrets = new TreeMap<>();
  private final Canary rowKey = Canary.random();

  /** A value that is written before the disks are encrypted. */
  private final Canary earlyValue = Canary.random();

  /** The texts to search, by their origin. */
  private final Map<String, String> texts = new LinkedHashMap<>();

  @TempDir private Path dir = Path.of("");

  @AfterEach
  void killServers() throws IOException {
    if (LocalDeployment.isIn(dir.resolve("cluster"))) {
      deployment().remove();
    }
  }

  @Test
  void plantedSecrets_afterSuccessesAndFailures_appearNowhere() throws Exception {
    local("up --regions eu-west --zones 1 --tls");
    logEverything();
    succeed("table create notes --key owner:string,id:int64 --pinned eu-west");
    writeRows(earlyValue, 1);
    local("up --encrypt");
    writeRows(plant("value"), 2);
    useKeys();
    usePasswordsAndTokens();
    misplaceFiles();
    collect();

    // The local certificate loses its grant, and the servers must start nevertheless.
    succeed("revoke admin from cert:local --token-file " + dir.resolve("token"));
    local("down");
    local("up");
    local("status");
    for (LocalDeployment.Server server : deployment().servers()) {
      texts.put("log of " + server.name(), read(deployment().log(server.name())));
    }

    assertThat(new Canary(" TRACE ").findIn(deployment().log(NODE))).as("control").isNotEmpty();
    assertThat(rowKey.findIn(deployment().data(NODE))).as("control").isNotEmpty();
    assertThat(earlyValue.findIn(deployment().data(NODE))).as("control").isNotEmpty();
    assertThat(leaks()).isEmpty();
  }

  @Test
  void localUp_withAccessControlAndWithoutTls_restartsServers() throws Exception {
    local("up --regions eu-west --zones 1");
    Path password = write("password", Canary.random().text());
    succeed("user create alice --password-file " + password);
    succeed("grant admin to alice");
    succeed("login alice --password-file " + password + " --token-file " + dir.resolve("token"));
    succeed("auth enable --yes --token-file " + dir.resolve("token"));

    local("down");
    local("up");

    assertThat(refuse("status")).contains("NOT_AUTHENTICATED");
    succeed("table list --token-file " + dir.resolve("token"));
  }

  private void logEverything() throws IOException {
    for (LocalDeployment.Server server : deployment().servers()) {
      String command = "log level " + server.name();
      assertThat(succeed(command + " ROOT trace")).contains("below info");
      assertThat(succeed(command + " dev.isochrone trace")).doesNotContain("below info");
      succeed(command + " org.apache.ratis trace");
    }
  }

  private void writeRows(Canary value, int id) throws IOException {
    String row = " notes " + rowKey.text() + "/" + id;
    String document = " {\"text\":\"" + value.text() + "\"}";
    // These commands print the row for a caller who may read it.
    assertThat(run("put" + row + document).exit()).isZero();
    assertThat(run("put" + row + document + " --if-absent").exit()).isEqualTo(4);
    assertThat(value.isIn(run("get" + row).output().getBytes(UTF_8))).as("control").isTrue();
    refuse("put missing " + rowKey.text() + "/1" + document);
    refuse("put" + row + " {\"text\":" + value.text() + "}");
  }

  private void useKeys() throws IOException {
    Path subjectKey = dir.resolve("subject.key");
    succeed("encryption new-key " + subjectKey);
    succeed("subject create ada --rows notes/ada --key file:" + subjectKey);
    succeed("put notes ada/1 {\"text\":\"" + plant("subject's value").text() + "\"}");
    succeed("encryption rotate");
    succeed("encryption status");
    succeed("subject list");

    plantKey("subject's key", subjectKey);
    plantKey("wrapping key", cluster("wrapping.key"));
    secrets.put("audit secret", Canary.endOf(Files.readAllBytes(auditSecret())));
    try (Stream<Path> files = Files.list(cluster("tls"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".key")).toList()) {
        Canary key = Canary.endOf(((ECPrivateKey) Pem.key(file)).getS().toByteArray());
        assertThat(key.findIn(file)).as("control").isNotEmpty();
        secrets.put(file.getFileName().toString(), key);
      }
    }
  }

  private void usePasswordsAndTokens() throws IOException {
    // YAML can't begin with this character, so a parser would quote the line.
    String password = " --password-file " + write("password", "@" + plant("password").text());
    String wrong = " --password-file " + write("wrong", plant("wrong password").text());
    String token = " --token-file " + dir.resolve("token");
    succeed("user create alice" + password);
    refuse("user create alice" + wrong);
    succeed("grant admin to alice");
    succeed("grant admin to cert:local");
    succeed("auth enable --yes");

    refuse("login alice" + wrong + token);
    refuse("login " + plant("password as name").text() + wrong + token);
    refuse("login alice --password-file " + plant("password as file").text() + token);
    succeed("login alice" + password + token);
    String issued = read(dir.resolve("token")).strip();
    secrets.put("token", Canary.endOf(issued.getBytes(UTF_8)));
    succeed("whoami" + token);
    succeed("user list" + token);

    String invalid = plant("invalid token").text();
    refuse("whoami --token-file " + write("invalid", invalid));
    refuse("whoami --token-file " + write("damaged", issued + invalid));
    refuse("whoami --token-file " + issued);
  }

  /** Gives each file with a secret to commands that expect another kind of file. */
  private void misplaceFiles() throws IOException {
    Path key = cluster("tls/local.key");
    for (Path file :
        List.of(
            key,
            write("cut.key", read(key).replace("-----END", "")),
            cluster("wrapping.key"),
            dir.resolve("password"))) {
      refuse("node --config " + file);
      refuse("controller --config " + file);
      refuse("table create --file " + file);
      refuse("whoami --token-file " + file);
      refuse("whoami --tls-ca " + file);
      refuse("whoami --tls-cert " + file);
      refuse("audit verify " + file);
      refuse("audit verify --cursor " + file);
    }
    refuse("whoami --tls-key " + dir.resolve("cut.key"));
    refuse("whoami --tls-key " + cluster("tls/" + NODE + ".key"));
    refuse("encryption rewrap --key file:" + key);
    refuse("encryption rewrap --key " + read(dir.resolve("subject.key")).strip());
    refuse("subject create bob --rows notes/bob --key file:" + dir.resolve("password"));
    refuse("subject create bob --rows notes/bob --key " + read(dir.resolve("subject.key")).strip());
  }

  private void collect() throws Exception {
    succeed("status");
    assertThat(succeed("audit export")).contains("Access/Login", "NOT_AUTHENTICATED");
    succeed("debug collect --out " + dir.resolve("debug.zip"));
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(dir.resolve("debug.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        texts.put("debug.zip/" + entry.getName(), new String(zip.readAllBytes(), ISO_8859_1));
      }
    }
    for (LocalDeployment.ServerState state : deployment().serverStates()) {
      for (String name : List.of("cmdline", "environ")) {
        Path file = Path.of("/proc", state.pid().orElseThrow().toString(), name);
        texts.put(name + " of " + state.server().name(), read(file));
      }
    }
    for (LocalDeploymentFile.RegionPart region : deployment().file().regions().values()) {
      for (LocalDeploymentFile.NodePart node : region.nodes().values()) {
        scrape(node.http());
      }
      for (LocalDeploymentFile.ControllerPart controller : region.controllers().values()) {
        scrape(Objects.requireNonNull(controller.http()));
      }
    }
  }

  private void scrape(Address http) throws Exception {
    Credentials credentials = Credentials.open(deployment().clientTls().orElseThrow());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {credentials.keyManager()},
        new TrustManager[] {credentials.serverTrust()},
        null);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://" + http + "/metrics")).build();
    HttpClient client = HttpClient.newBuilder().sslContext(context).build();
    String page = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    assertThat(page).contains("isochrone_");
    texts.put("metrics at " + http, page);
  }

  private List<String> leaks() throws IOException {
    List<String> leaks = new ArrayList<>();
    for (LocalDeployment.Server server : deployment().servers()) {
      for (Map.Entry<String, Canary> secret : secrets.entrySet()) {
        secret.getValue().findIn(deployment().data(server.name())).stream()
            .filter(file -> !file.equals(auditSecret()))
            .forEach(file -> leaks.add(secret.getKey() + " in " + file));
      }
    }
    // Stores may have these two, but the audit log and the texts must not.
    Map<String, Canary> all = new TreeMap<>(secrets);
    all.putAll(Map.of("row key", rowKey, "early value", earlyValue));
    for (Map.Entry<String, Canary> secret : all.entrySet()) {
      for (Path file : secret.getValue().findIn(deployment().data(NODE).resolve("audit"))) {
        leaks.add(secret.getKey() + " in " + file);
      }
      texts.forEach((origin, text) -> {
        if (secret.getValue().isIn(text.getBytes(ISO_8859_1))) {
          leaks.add(secret.getKey() + " in " + origin);
        }
      });
    }
    return leaks;
  }

  private Canary plant(String name) {
    Canary whole = Canary.random();
    secrets.put(name, new Canary(whole.text().substring(0, 20))); // Libraries shorten their quotes.
    return whole;
  }

  private void plantKey(String name, Path file) throws IOException {
    Canary key = Canary.endOf(Base64.getDecoder().decode(read(file).strip()));
    assertThat(key.findIn(file)).as("control").isNotEmpty();
    secrets.put(name, key);
  }

  private void local(String command) {
    SecuredCluster.Result result = execute("local " + command + " --dir " + dir.resolve("cluster"));
    texts.merge("local " + command, result.output(), String::concat);
    assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
  }

  private String succeed(String command) throws IOException {
    SecuredCluster.Result result = run(command);
    assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
    texts.merge(command, result.output(), String::concat);
    return result.output();
  }

  private String refuse(String command) throws IOException {
    SecuredCluster.Result result = run(command);
    assertThat(result.exit()).as("%s: %s", command, result.output()).isNotZero();
    assertThat(result.output()).as(command).doesNotContain("Usage:");
    texts.merge(command, result.output(), String::concat);
    return result.output();
  }

  /** Adds the options for the local cluster that the command accepts and does not have. */
  private SecuredCluster.Result run(String command) throws IOException {
    Map<String, Object> options = new TreeMap<>();
    if (!command.matches("(node|controller|encryption new-key) .*")) {
      options.put("--endpoints", deployment().file().clientAddresses().get(0));
      if (!command.startsWith("login ")) {
        options.put("--timeout", SecuredCluster.DEADLINE.toSeconds());
      }
      deployment()
          .clientTls()
          .ifPresent(tls ->
              options.putAll(
                  Map.of("--tls-ca", tls.ca(), "--tls-cert", tls.cert(), "--tls-key", tls.key())));
    }
    return execute(
        command
            + options.entrySet().stream()
                .filter(option -> !command.contains(option.getKey()))
                .map(option -> " " + option.getKey() + " " + option.getValue())
                .collect(Collectors.joining()));
  }

  private static SecuredCluster.Result execute(String line) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    int exit = Main.run(writer, writer, line.split(" ", -1));
    return new SecuredCluster.Result(exit, output.toString());
  }

  private LocalDeployment deployment() throws IOException {
    return LocalDeployment.open(dir.resolve("cluster"), LocalClusterOption.commandLine());
  }

  private Path cluster(String file) {
    return dir.resolve("cluster").resolve(file);
  }

  private Path auditSecret() {
    return cluster(NODE + "/data/audit-secret");
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(dir.resolve(name), text + "\n");
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), ISO_8859_1);
  }
}
