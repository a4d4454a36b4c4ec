package dev.isochrone.chaos.docs;

import dev.isochrone.chaos.drill.InstalledServers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A minimal checkout in which documentation commands run, as if the reader had just cloned and
 * built the repository. {@code isochrone} is a script that keeps its JVM running ({@link
 * CommandServer}), {@code grpcurl} is {@link GrpcTool}, and there are fewer cities. Paths below
 * {@code /tmp} are redirected to a directory of the test.
 */
final class SampleCheckout {
  private static final int CITIES = 1_500;
  private static final String CITIES_FILE =
      "cli/src/main/resources/dev/isochrone/cli/demo/cities.tsv.gz";

  /** Starts one server for each combination of working directory and environment. */
  private static final String SCRIPT =
      """
      #!/usr/bin/env bash
      set -euo pipefail
      # The server has no standard input.
      [ ! -p /dev/stdin ] || exec "$DOCS_JAVA" -XX:TieredStopAtLevel=1 -cp "$DOCS_CLASSES" dev.isochrone.cli.Main "$@"
      server=$DOCS_SERVERS/$({ pwd; env | grep ^ISOCHRONE_ | sort; } | cksum | tr ' ' -) || true
      if [ ! -f "$server" ] && mkdir "$server.starting" 2>/dev/null; then
        "$DOCS_JAVA" $DOCS_ARCHIVE -Xlog:cds=off -Xlog:cds+dynamic=off -XX:TieredStopAtLevel=1 \\
          -XX:+UseSerialGC -Xmx256m -cp "$DOCS_CLASSES" dev.isochrone.chaos.docs.CommandServer "$server" >"$server.log" 2>&1 </dev/null &
        echo $! >"$server.pid"
        trap 'rmdir "$server.starting"' EXIT
      fi
      for ((i = 0; i < 600; i++)); do
        [ -f "$server" ] && break
        [ ! -f "$server.pid" ] || kill -0 "$(cat "$server.pid")" || { cat "$server.log" >&2; exit 99; }
        sleep 0.1
      done
      output=$(mktemp -d "$DOCS_SERVERS/output.XXXXXX")
      exec 3<>"/dev/tcp/127.0.0.1/$(cat "$server")"
      printf '%s\\0' "$output" $(($# + 1)) "$(basename "$0")" "$@" >&3
      read -r code <&3
      for file in "$output"/*; do
        case $file in
          *.out) cat "$file" ;;
          *.err) cat "$file" >&2 ;;
        esac
      done
      exit "$code"
      """;

  private final Path root;
  private final Path repository;

  private SampleCheckout(Path root, Path repository) {
    this.root = root;
    this.repository = repository;
  }

  static SampleCheckout create(Path root, Path repository) throws IOException {
    SampleCheckout checkout = new SampleCheckout(root, repository);
    Files.createDirectories(checkout.directory());
    Files.createDirectories(checkout.tmp());
    Files.createDirectories(checkout.servers());
    Files.createSymbolicLink(checkout.directory().resolve("docs"), repository.resolve("docs"));
    Files.createSymbolicLink(
        checkout.directory().resolve("examples"), repository.resolve("examples"));
    Path target = Files.createDirectories(checkout.directory().resolve("target"));
    Files.createSymbolicLink(target.resolve("launcher"), repository.resolve("target/launcher"));
    checkout.writeCities();
    checkout.writeScript(checkout.directory().resolve("isochrone"));
    Path tools = Files.createDirectories(root.resolve("tools"));
    checkout.writeScript(tools.resolve("isochrone"));
    checkout.writeScript(tools.resolve("grpcurl"));
    return checkout;
  }

  Path directory() {
    return root.resolve("isochrone");
  }

  /** Returns the directory that replaces {@code /tmp}. */
  Path tmp() {
    return Path.of(System.getProperty("docs.tmp", root.resolve("tmp").toString()));
  }

  /** Returns whether this directory must remain after the test. */
  boolean isKept() {
    return System.getProperty("docs.tmp") != null;
  }

  Shell shell() throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    return Shell.open(
        directory(),
        Map.of(
            "PATH",
            root.resolve("tools") + ":" + java.getParent() + ":" + System.getenv("PATH"),
            "DOCS_JAVA",
            java.toString(),
            "DOCS_ARCHIVE",
            InstalledServers.archive().map(file -> "-XX:SharedArchiveFile=" + file).orElse(""),
            "DOCS_CLASSES",
            InstalledServers.classPath() + ":" + ownClasses(),
            "DOCS_SERVERS",
            servers().toString()),
        root);
  }

  /** Redirects {@code /tmp} in a text of the documentation. */
  String withLocalPaths(String text) {
    return text.replace("/tmp/", tmp() + "/");
  }

  /** Stops the servers that executed the commands. */
  void stopServers() throws IOException {
    try (var files = Files.newDirectoryStream(servers(), "*.pid")) {
      for (Path file : files) {
        ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
            .ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  /**
   * These classes must come after the launcher's on the class path, so that its archive remains
   * valid.
   */
  private static Path ownClasses() {
    try {
      return Path.of(
          CommandServer.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new AssertionError(e);
    }
  }

  private Path servers() {
    return root.resolve("servers");
  }

  private void writeScript(Path file) throws IOException {
    Files.writeString(file, SCRIPT);
    if (!file.toFile().setExecutable(true)) {
      throw new IOException(file + " can't be made executable");
    }
  }

  private void writeCities() throws IOException {
    Path file = directory().resolve(CITIES_FILE);
    Files.createDirectories(file.getParent());
    try (BufferedReader all =
            new BufferedReader(
                new InputStreamReader(
                    new GZIPInputStream(Files.newInputStream(repository.resolve(CITIES_FILE))),
                    StandardCharsets.UTF_8));
        Writer out =
            new OutputStreamWriter(
                new GZIPOutputStream(Files.newOutputStream(file)), StandardCharsets.UTF_8)) {
      for (int i = 0; i <= CITIES; i++) {
        out.write(all.readLine() + "\n");
      }
    }
  }
}
