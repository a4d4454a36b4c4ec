package dev.isochrone.chaos.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The user documentation: README.md, and the pages of the manual except those on the design. */
public final class Pages {
  private Pages() {}

  /** Returns all pages sorted by path, the README first. */
  static List<Page> all() {
    return Stream.concat(Stream.of("README.md"), pathsInManual().stream())
        .filter(path -> !path.startsWith("docs/design/"))
        .map(Pages::read)
        .toList();
  }

  /** Returns the sorted paths of all pages in docs/, relative to the repository's root. */
  static List<String> pathsInManual() {
    Path root = repository();
    try (Stream<Path> files = Files.walk(root.resolve("docs"))) {
      return files
          .map(file -> root.relativize(file).toString().replace('\\', '/'))
          .filter(path -> path.endsWith(".md"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Page read(String path) {
    try {
      return Page.parse(path, Files.readString(repository().resolve(path)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the root of the repository, which is the directory above this module. */
  public static Path repository() {
    Path at = Path.of(System.getProperty("basedir", "")).toAbsolutePath();
    return Files.exists(at.resolve("docs"))
        ? at
        : Objects.requireNonNull(at.getParent(), "a directory above this module");
  }
}
