package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every module has a README, every package a description, every ADR a row in the index, all links
 * are valid, and no file names a package registry.
 */
@Tag("ci")
class DocumentsTest {
  private static final Pattern ADR_ROW = Pattern.compile("(?m)^\\| \\[\\d{4}]\\(([^)]+)\\)");

  private final Repository repository = Repository.ofThisBuild();

  @ParameterizedTest
  @MethodSource("modules")
  void module_hasAReadme(String module) {
    assertThat(repository.root().resolve(module).resolve("README.md")).isNotEmptyFile();
  }

  static List<String> modules() {
    return Repository.ofThisBuild().modules();
  }

  /** A package with main and test sources needs only one of the two package-info files. */
  @Test
  void package_hasPackageInfo() {
    Set<String> undocumented = new TreeSet<>();
    Set<String> documented = new TreeSet<>();
    for (SourceFile source : repository.sources()) {
      // The linter compiles all modules together, so a package can have only one such file.
      String packageName = source.directory().replaceFirst(".*/src/(main|test)/java/", "");
      boolean isPage = source.path().endsWith("/package-info.java");
      (isPage && source.text().contains("@NullMarked") ? documented : undocumented)
          .add(packageName);
    }

    undocumented.removeAll(documented);

    assertThat(undocumented).isEmpty();
  }

  @Test
  void links_existingFilesAndHeadings() {
    List<String> dead =
        texts()
            .filter(file -> file.toString().endsWith(".md"))
            .flatMap(page ->
                Documents.deadLinks(page, Repository.text(page)).stream()
                    .map(target -> repository.relative(page) + " -> " + target))
            .toList();

    assertThat(dead).isEmpty();
  }

  @Test
  void adrIndex_hasOneRowForEachRecord() {
    Path index = repository.root().resolve("docs/adr/README.md");
    List<Path> records =
        texts()
            .filter(file -> file.resolveSibling("README.md").equals(index) && !file.equals(index))
            .toList();

    List<Path> rows =
        ADR_ROW
            .matcher(Repository.text(index))
            .results()
            .map(row -> index.resolveSibling(row.group(1)))
            .toList();

    assertThat(rows).isNotEmpty().containsExactlyInAnyOrderElementsOf(records);
  }

  @Test
  void files_containNoRegistry() {
    List<String> named =
        texts()
            .flatMap(file ->
                Documents.registries(Repository.text(file)).stream()
                    .map(host -> repository.relative(file) + ": " + host))
            .toList();

    assertThat(named).isEmpty();
  }

  @Test
  void deadLinks_missingFileOrHeading_isReported(@TempDir Path scratch) throws Exception {
    Files.writeString(scratch.resolve("there.md"), "# There, `too`\n```\n# top\n```");
    String page =
        """
        # Top
        [a](there.md) [b](there.md#there-too "title") [c](#top) [d](https://example.org/x) [e](gone.md)
        `[f](code.md)` ![g](img/none.png)
        ```
        [h](fenced.md)
        ```
        [i](<also gone.md>) [j](there.md#top) [k](#there-too)
        """;

    assertThat(Documents.deadLinks(scratch.resolve("page.md"), page))
        .containsExactly("gone.md", "img/none.png", "also gone.md", "there.md#top", "#there-too");
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://repo1%maven%org/x", "pypi%org", "crates%io", "proxy%golang%org"})
  void registries_registryHost_isFound(String host) {
    assertThat(Documents.registries("from " + host.replace('%', '.'))).hasSize(1);
  }

  @Test
  void registries_pom_findsRepositoriesButNoNamespace() {
    assertThat(Documents.registries("<%s>".formatted("repository"))).hasSize(1);
    assertThat(Documents.registries("xmlns=\"http://maven.apache.org/POM/4.0.0\"")).isEmpty();
  }

  private Stream<Path> texts() {
    return repository.files().stream().filter(file -> !file.toString().endsWith(".gz"));
  }
}
