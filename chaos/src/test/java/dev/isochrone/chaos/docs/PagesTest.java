package dev.isochrone.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the documentation that need no cluster, and of the classes that read it. */
@Tag("ci")
class PagesTest {
  private static final Pattern EXIT_CODE = Pattern.compile("(?m)^\\| (\\d+) \\| ([^|]+) \\|$");
  private static final Pattern INDEX_ENTRY = Pattern.compile("(?m)^- \\[[^]]+]\\(([^)]+)\\)");

  @Test
  void allPages_blocksAreMarked() {
    List<String> problems =
        Pages.all().stream()
            .flatMap(page ->
                page.blocks().stream()
                    .flatMap(block ->
                        block.problem().stream()
                            .map(problem -> page.path() + ":" + block.line() + ": " + problem)))
            .toList();

    assertThat(problems).isEmpty();
  }

  /** The site takes its navigation from these entries. */
  @Test
  void index_hasOneEntryForEachPage() throws IOException {
    assertThat(entries(index()).map(link -> "docs/" + link))
        .containsExactlyInAnyOrderElementsOf(
            Pages.pathsInManual().stream().filter(path -> !path.equals("docs/README.md")).toList());
  }

  /** The few pages outside the folders may stand in any section. */
  @Test
  void index_hasOneSectionForEachFolder() throws IOException {
    List<List<String>> foldersOfSections =
        Pattern.compile("(?m)^## ")
            .splitAsStream(index())
            .skip(1)
            .map(section ->
                entries(section)
                    .filter(link -> link.contains("/"))
                    .map(link -> link.substring(0, link.indexOf('/')))
                    .distinct()
                    .toList())
            .toList();

    assertThat(foldersOfSections)
        .doesNotHaveDuplicates()
        .allSatisfy(folders -> assertThat(folders).hasSize(1));
  }

  private static String index() throws IOException {
    return Files.readString(Pages.repository().resolve("docs/README.md"));
  }

  private static Stream<String> entries(String index) {
    return INDEX_ENTRY.matcher(index).results().map(entry -> entry.group(1));
  }

  /** The page must contain the exit codes and descriptions of {@code isochrone --help}. */
  @Test
  void exitCodes_onPage_matchHelp() throws IOException {
    Map<Integer, String> onPage = new TreeMap<>();
    EXIT_CODE
        .matcher(Files.readString(Pages.repository().resolve("docs/reference/cli.md")))
        .results()
        .forEach(row -> onPage.put(Integer.parseInt(row.group(1)), row.group(2)));
    Map<Integer, String> inHelp = new TreeMap<>();
    new Main()
        .commands()
        .getCommandSpec()
        .usageMessage()
        .exitCodeList()
        .forEach((code, words) -> inHelp.put(Integer.parseInt(code), words));

    assertThat(onPage).isEqualTo(inHelp);
    assertThat(onPage.keySet())
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(ExitCode.values()).map(ExitCode::number).toList());
  }

  @Test
  void allPages_javaCompiles(@TempDir Path classes) throws IOException {
    List<Page> pages = Pages.all().stream().filter(JavaSnippets::hasAny).toList();

    assertThat(pages).isNotEmpty();
    for (Page page : pages) {
      JavaSnippets.compile(page, classes);
    }
  }

  @Test
  void compile_deprecatedCall_namesItsLine(@TempDir Path classes) {
    Page page = Page.parse("p.md", "# Page\n\n```java\nclient.interiors();\n```\n");

    assertThatThrownBy(() -> JavaSnippets.compile(page, classes))
        .hasMessageContainingAll("p.md", ":4:", "deprecated");
  }

  @Test
  void parse_page_returnsBlocksAndCommands() {
    Page page =
        Page.parse(
            "p.md",
            """
            # Page
            ```sh
            # A remark.
            one 'quo
            ted'   # it's one command
            two \\
              and on   # exit code 4

            ```
            text
            ```output
            $ seen
            ```
            """);

    assertThat(page.blocks())
        .extracting(Page.Block::line, Page.Block::info)
        .containsExactly(Tuple.tuple(2, "sh"), Tuple.tuple(11, "output"));
    List<Page.Command> commands = page.blocks().get(0).commands();
    assertThat(commands).extracting(Page.Command::line).containsExactly(4, 6);
    assertThat(commands).extracting(Page.Command::exitCode).containsExactly(0, 4);
    assertThat(page.blocks()).allMatch(block -> block.problem().isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "''; isochrone status",
        "''; ./isochrone get cities FR/1",
        "sh no reason; isochrone status",
        "sh not-run; isochrone status",
        "sh; $ isochrone status"
      })
  void problem_unmarkedBlock_isReported(String info, String line) {
    assertThat(new Page.Block(1, info, List.of(line)).problem()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a  b\nlast\n", "a  longer b\nother\nlines\nlast\n", "\na b\nlast"})
  void matches_wildcards_acceptAnyText(String printed) {
    assertThat(new ExpectedOutput(List.of("a … b", "…", "last")).matches("a x b\nlast")).isTrue();
    assertThat(new ExpectedOutput(List.of("a…b", "…", "last")).matches(printed)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b\n", "a b\nlast\nmore\n", "x a b\nlast\n", "a c\nlast\n", ""})
  void matches_differentOutput_isFalse(String printed) {
    assertThat(new ExpectedOutput(List.of("a…b", "…", "last")).matches(printed)).isFalse();
  }
}
