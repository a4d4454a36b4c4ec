package dev.isochrone.testing;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A real Vault in development mode: on loopback, in memory, unsealed. */
public final class VaultServer implements AutoCloseable {

  public static final String ROOT_TOKEN = "root-token-of-a-test";

  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private final HttpClient http = HttpClient.newHttpClient();
  private final Process process;
  private final URI address;
  private final Path tokenFile;

  private VaultServer(Process process, URI address, Path tokenFile) {
    this.process = process;
    this.address = address;
    this.tokenFile = tokenFile;
  }

  /**
   * Starts Vault and waits until it serves. Without the program, the test is skipped, or fails if
   * {@code chaos.required} is set.
   *
   * @param directory gets the file with the root token
   */
  public static VaultServer start(Path directory) throws IOException {
    String listen = "127.0.0.1:" + TestPorts.free();
    Path tokenFile = Files.writeString(directory.resolve("vault-token"), ROOT_TOKEN + "\n");
    Path config = Files.writeString(directory.resolve("vault.hcl"), "disable_clustering = true\n");
    ProcessBuilder builder =
        new ProcessBuilder(
                InstalledTools.find("vault").toString(),
                "server",
                "-dev",
                "-dev-no-store-token",
                "-config=" + config)
            .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("VAULT_DEV_LISTEN_ADDRESS", listen);
    builder.environment().put("VAULT_DEV_ROOT_TOKEN_ID", ROOT_TOKEN);
    Process process = builder.start();
    CompletableFuture<Void> started = new CompletableFuture<>();
    Thread reader = new Thread(() -> watch(process, started), "vault-output");
    reader.setDaemon(true);
    reader.start();
    try {
      started.orTimeout(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw e;
    }
    return new VaultServer(process, URI.create("http://" + listen), tokenFile);
  }

  private static void watch(Process process, CompletableFuture<Void> started) {
    StringBuilder output = new StringBuilder();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        output.append(line).append('\n');
        if (line.startsWith("Root Token:")) {
          started.complete(null);
        }
      }
    } catch (IOException e) {
      output.append(e);
    }
    started.completeExceptionally(new IllegalStateException("Vault ended:\n" + output));
  }

  /** Returns {@code http://127.0.0.1:PORT}. */
  public URI address() {
    return address;
  }

  /** Returns a file that holds a token, at first the root token. */
  public Path tokenFile() {
    return tokenFile;
  }

  /** Calls {@code /v1/PATH} as root and returns the body. The call must succeed. */
  public String call(String method, String path, String json)
      throws IOException, InterruptedException {
    return callAs(ROOT_TOKEN, method, path, json);
  }

  /** The same with another token of Vault. */
  public String callAs(String token, String method, String path, String json)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(address.resolve("/v1/" + path))
                .header("X-Vault-Token", token)
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new AssertionError(path + ": " + response.statusCode() + " " + response.body());
    }
    return response.body();
  }

  /** Creates the key {@code vault:transit/NAME}, and mounts the engine if necessary. */
  public void createTransitKey(String name) throws IOException, InterruptedException {
    if (!call("GET", "sys/mounts", "").contains("\"transit/\"")) {
      call("POST", "sys/mounts/transit", "{\"type\":\"transit\"}");
    }
    call("POST", "transit/keys/" + name, "{}");
  }

  /**
   * Replaces the content of {@link #tokenFile} by a token that has only the policy of
   * docs/setup/encryption.md, for this key.
   */
  public void useDocumentedPolicy(String key) throws IOException, InterruptedException {
    String page =
        Files.readString(
            InstalledTools.above("docs/setup/encryption.md")
                .filter(Files::exists)
                .findFirst()
                .orElseThrow());
    String policy = find("(?s)```hcl\n(.*?)```", page).replace("eu-west", key);
    String quoted = policy.replace("\"", "\\\"").replace("\n", "\\n");
    call("PUT", "sys/policies/acl/node", "{\"policy\":\"" + quoted + "\"}");
    String token =
        call("POST", "auth/token/create", "{\"policies\":[\"node\"],\"no_default_policy\":true}");
    Files.writeString(tokenFile, find("\"client_token\":\"([^\"]+)", token));
  }

  private static String find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group(1);
  }

  /** Destroys a key of {@link #createTransitKey}. */
  public void deleteTransitKey(String name) throws IOException, InterruptedException {
    call("POST", "transit/keys/" + name + "/config", "{\"deletion_allowed\":true}");
    call("DELETE", "transit/keys/" + name, "");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
