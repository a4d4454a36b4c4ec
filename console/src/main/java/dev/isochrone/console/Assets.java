package dev.isochrone.console;

import dev.isochrone.model.bytes.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/** The console's files, and its libraries from their jars. */
final class Assets {
  private static final Pattern OWN = Pattern.compile("/(pages/)?[a-z]+\\.(html|css|js|json|svg)");

  private static final Map<String, Library> LIBRARIES =
      Map.of(
          "/lib/preact.js", new Library("preact", "dist/preact.umd.js"),
          "/lib/hooks.js", new Library("preact", "hooks/dist/hooks.umd.js"),
          "/lib/uplot.js", new Library("uplot", "dist/uPlot.iife.min.js"),
          "/lib/uplot.css", new Library("uplot", "dist/uPlot.min.css"),
          "/lib/d3-array.js", new Library("d3-array", "dist/d3-array.min.js"),
          "/lib/d3-geo.js", new Library("d3-geo", "dist/d3-geo.min.js"));

  record Asset(String type, Bytes content) {}

  private record Library(String artifact, String file) {
    String resource() throws IOException {
      Properties pom = new Properties();
      pom.load(
          new ByteArrayInputStream(
              read("/META-INF/maven/org.webjars.npm/" + artifact + "/pom.properties")
                  .orElseThrow()
                  .shared()));
      return "/META-INF/resources/webjars/%s/%s/%s"
          .formatted(artifact, pom.getProperty("version"), file);
    }
  }

  private Assets() {}

  static Optional<Asset> find(String requested) {
    String path = requested.equals("/") ? "/index.html" : requested;
    Library library = LIBRARIES.get(path);
    if (library == null && !OWN.matcher(path).matches()) {
      return Optional.empty();
    }
    try {
      return read(library == null ? "web" + path : library.resource())
          .map(content -> new Asset(typeOf(path), content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<Bytes> read(String resource) throws IOException {
    try (InputStream in = Assets.class.getResourceAsStream(resource)) {
      return in == null ? Optional.empty() : Optional.of(Bytes.wrap(in.readAllBytes()));
    }
  }

  private static String typeOf(String path) {
    return switch (path.substring(path.lastIndexOf('.') + 1)) {
      case "html" -> "text/html; charset=utf-8";
      case "css" -> "text/css; charset=utf-8";
      case "js" -> "text/javascript; charset=utf-8";
      case "svg" -> "image/svg+xml";
      default -> "application/json";
    };
  }
}
