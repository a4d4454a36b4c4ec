package dev.isochrone.chaos.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The user documentation: README.md, the shop's tutorial, and the pages in docs/ and
 * docs/operating/.
 */
public final class Pages {
  private Pages() {}

  /** Returns all pages sorted by name, the README first. */
  static List<Page> all() {
    Path root = repository();
    List<Path> files =
        new ArrayList<>(
            List.of(root.resolve("README.md"), root.resolve("docs/tutorials/shop.md")));
    try (Stream<Path> docs = Files.list(root.resolve("docs"));
        Stream<Path> operating = Files.list(root.resolve("docs/operating"))) {
      Stream.concat(docs, operating)
          .filter(file -> file.toString().endsWith(".md"))
          .sorted()
          .forEach(files::add);
      List<Page> pages = new ArrayList<>();
      for (Path file : files) {
        String path = root.relativize(file).toString().replace('\\', '/');
        pages.add(Page.parse(path, Files.readString(file)));
      }
      return pages;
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
