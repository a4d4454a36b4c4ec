package dev.isochrone.chaos.architecture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds links, citations and package registries in documents. */
final class Documents {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern CODE = Pattern.compile(BLOCK.pattern() + "|`[^`\\n]*`");
  private static final Pattern LINK = Pattern.compile("\\]\\((?:<([^>]+)>|([^)\\s]+))[^)]*\\)");
  private static final Pattern ELSEWHERE = Pattern.compile("[a-z][a-z0-9+.-]*:.*");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)");
  private static final Pattern MANUAL_PATH =
      Pattern.compile("(?<![\\w/-])docs/[\\w/-]+\\.(?:md|yaml|json|java)\\b(?:#[\\w-]+)?");

  /**
   * The abbreviation or the folder of decision records. The brackets keep this file free of both.
   */
  private static final Pattern DECISION_RECORD =
      Pattern.compile("\\bA[D]Rs?\\b|\\ba[d]r/|/a[d]r\\b");

  /** Hosts of package registries, written so that this file does not match itself. */
  private static final Pattern REGISTRY =
      Pattern.compile(
          "\\b(?:repo\\d?[.]maven[.]|central[.]sonatype\\b|oss[.]sonatype\\b|registry[.](npmjs|yarnpkg)\\b"
              + "|pypi[.]org\\b|files[.]pythonhosted\\b|plugins[.]gradle[.]"
              + "|(proxy|sum)[.]golang[.]|crates[.]io\\b|rubygems[.]org\\b"
              + "|registry[.]terraform[.]|(docker|ghcr|quay)[.]io\\b|jitpack[.]io\\b)"
              + "|<(?:(plugin)?[rR]epository>|(mirror|distributionManagement)>)");

  private Documents() {}

  /** Returns the relative links of a Markdown page whose file or heading does not exist. */
  static List<String> deadLinks(Path page, String markdown) {
    return relativeLinks(markdown).filter(target -> !exists(page, markdown, target)).toList();
  }

  /** Returns the relative links of a Markdown page that lead out of a directory. */
  static List<String> linksOutOf(Path directory, Path page, String markdown) {
    return relativeLinks(markdown)
        .filter(target -> !page.resolveSibling(target).normalize().startsWith(directory))
        .toList();
  }

  /** Returns the paths into the manual that a text names, if their file or heading is missing. */
  static List<String> deadManualPaths(Path root, String text) {
    return MANUAL_PATH
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .filter(path -> !exists(root.resolve("README.md"), "", path))
        .toList();
  }

  static List<String> decisionRecords(String text) {
    return DECISION_RECORD.matcher(text).results().map(MatchResult::group).toList();
  }

  private static Stream<String> relativeLinks(String markdown) {
    return LINK.matcher(CODE.matcher(markdown).replaceAll(""))
        .results()
        .map(match -> match.group(match.group(1) == null ? 2 : 1))
        .filter(target -> !ELSEWHERE.matcher(target).matches());
  }

  private static boolean exists(Path page, String markdown, String target) {
    String[] parts = target.split("#", 2);
    if (parts[0].isEmpty()) {
      return hasAnchor(markdown, parts[1]);
    }
    Path file = page.resolveSibling(parts[0]);
    boolean namesHeading = parts.length == 2 && parts[0].endsWith(".md");
    return Files.exists(file) && (!namesHeading || hasAnchor(Repository.text(file), parts[1]));
  }

  /** An anchor is a heading in lower case, without punctuation, and with hyphens for spaces. */
  private static boolean hasAnchor(String markdown, String anchor) {
    return HEADING
        .matcher(BLOCK.matcher(markdown).replaceAll(""))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .anyMatch(words -> words.replaceAll("[^\\w -]", "").replace(' ', '-').equals(anchor));
  }

  /** Returns names of registry hosts, and settings that configure a registry. */
  static List<String> registries(String text) {
    return REGISTRY.matcher(text).results().map(match -> match.group()).toList();
  }
}
