package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every module has a README and every package a description, all links and paths into the manual
 * are valid, and no file cites a decision record or names a package registry.
 */
@Tag("ci")
class DocumentsTest {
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
    assertThat(find(pages(), Documents::deadLinks)).isEmpty();
  }

  /** The site is built from docs/ alone. */
  @Test
  void manual_linksOnlyToItsOwnFiles() {
    Path manual = repository.root().resolve("docs");

    assertThat(
            find(
                pages().filter(page -> page.startsWith(manual)),
                (page, text) -> Documents.linksOutOf(manual, page, text)))
        .isEmpty();
  }

  /** Messages, help texts and scripts send users to these paths. */
  @Test
  void pathsIntoManual_outsideTests_exist() {
    assertThat(
            find(
                texts().filter(file -> !repository.relative(file).contains("/src/test/")),
                (file, text) -> Documents.deadManualPaths(repository.root(), text)))
        .isEmpty();
  }

  /** The reason for a decision stands in the comment that needs it, or in docs/design. */
  @Test
  void files_citeNoDecisionRecord() {
    assertThat(find(texts(), (file, text) -> Documents.decisionRecords(text))).isEmpty();
  }

  @Test
  void files_containNoRegistry() {
    assertThat(find(texts(), (file, text) -> Documents.registries(text))).isEmpty();
  }

  @Test
  void linksOutOf_linkAboveTheDirectory_isReported() {
    String page = "[a](b.md) [b](../c.md#top) [c](#top) [d](../../d.md) [e](https://example.org)";

    assertThat(Documents.linksOutOf(Path.of("/docs"), Path.of("/docs/sql/a.md"), page))
        .containsExactly("../../d.md");
  }

  @Test
  void deadManualPaths_missingFileOrHeading_isReported() {
    String text = "See docs/README.md, docs/gone.md, docs/README.md#gone and other/docs/gone.md.";

    assertThat(Documents.deadManualPaths(repository.root(), text))
        .containsExactly("docs/gone.md", "docs/README.md#gone");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(A%R 0042)", "write A%Rs", "a%r/0042-caches.md", "[decisions](../a%r)"})
  void decisionRecords_citation_isFound(String text) {
    String citation = text.replace("A%", "AD").replace("a%", "ad");

    assertThat(Documents.decisionRecords(citation)).hasSize(1);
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

  /** Returns what a search finds in the text of each file, after the file's path. */
  private List<String> find(Stream<Path> files, BiFunction<Path, String, List<String>> search) {
    return files
        .flatMap(file ->
            search.apply(file, Repository.text(file)).stream()
                .map(found -> repository.relative(file) + ": " + found))
        .toList();
  }

  private Stream<Path> pages() {
    return texts().filter(file -> file.toString().endsWith(".md"));
  }

  private Stream<Path> texts() {
    return repository.files().stream().filter(file -> !file.toString().matches(".*\\.(gz|png)"));
  }
}
