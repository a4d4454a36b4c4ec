package dev.isochrone.chaos.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.IsochroneClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Compiles and runs the blocks marked {@code java} of a page, as the body of one method. They can
 * use a connected {@code client} and its {@code endpoints}, but nothing deprecated. Line numbers in
 * errors are those of the page.
 */
public final class JavaSnippets {
  private static final String IMPORTS =
      Stream.concat(
              Stream.of(
                  "java.math",
                  "java.time",
                  "java.util",
                  "dev.isochrone.client",
                  "dev.isochrone.client.routing"),
              Stream.of(
                      "",
                      ".document",
                      ".feed",
                      ".home",
                      ".key",
                      ".refusal",
                      ".request",
                      ".scan",
                      ".table")
                  .map(name -> "dev.isochrone.model" + name))
          .map(name -> "import " + name + ".*; ")
          .collect(joining());

  /** Fields, so that a block can declare its own variable of the same name. */
  private static final String OPENING =
      "public class Snippets { public static IsochroneClient client;"
          + " public static String[] endpoints; public static void run() throws Exception {";

  private JavaSnippets() {}

  /** Runs the Java of the page at this path in the repository. */
  public static void run(String path, Path classes, IsochroneClient client, String... endpoints)
      throws Exception {
    Page page = Page.parse(path, Files.readString(Pages.repository().resolve(path)));
    assertThat(hasAny(page)).as("%s has Java", path).isTrue();
    compile(page, classes);
    URL[] classPath = {classes.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classPath, Page.class.getClassLoader())) {
      Class<?> snippets = loader.loadClass("Snippets");
      snippets.getField("client").set(null, client);
      snippets.getField("endpoints").set(null, endpoints);
      snippets.getMethod("run").invoke(null);
    }
  }

  static boolean hasAny(Page page) {
    return page.blocks().stream().anyMatch(Page.Block::isJava);
  }

  static void compile(Page page, Path classes) throws IOException {
    List<String> lines = new ArrayList<>(List.of(IMPORTS + OPENING));
    for (Page.Block block : page.blocks().stream().filter(Page.Block::isJava).toList()) {
      while (lines.size() < block.line()) {
        lines.add("");
      }
      lines.addAll(block.lines());
    }
    lines.add("}}");
    Path source = Files.write(classes.resolve("Snippets.java"), lines);
    String[] arguments = {
      "-proc:none", "-encoding", "UTF-8", "-Xlint:deprecation", "-Werror", source.toString()
    };
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int code = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
    assertThat(code).as("%s: %s", page.path(), errors.toString(StandardCharsets.UTF_8)).isZero();
  }
}
