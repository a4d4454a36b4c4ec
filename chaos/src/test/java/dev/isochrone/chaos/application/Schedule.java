package dev.isochrone.chaos.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Interleaved statements of some connections. {@code schedules.txt} explains the notation. */
record Schedule(String name, List<Line> lines) {
  private static final Pattern ALTERNATIVES = Pattern.compile("\\{([^{}]*)}");

  /**
   * What one connection sends.
   *
   * @param ours our answer, if it is known to differ from PostgreSQL's
   */
  record Line(char connection, String sql, Optional<String> ours) {
    Line(char connection, String sql) {
      this(connection, sql, Optional.empty());
    }

    static Line parse(String text) {
      List<String> parts = Splitter.on("=>").trimResults().splitToList(text.substring(2));
      return new Line(text.charAt(0), parts.get(0), parts.stream().skip(1).findFirst());
    }

    boolean isCancel() {
      return sql.equals("cancel");
    }

    boolean endsItsWait() {
      return isCancel() || sql.contains("_timeout");
    }

    @Override
    public String toString() {
      return connection + ": " + sql;
    }
  }

  /** The paragraphs of the file, each with one schedule for each choice of its alternatives. */
  static List<List<Schedule>> named() throws IOException {
    String file = Resources.toString(Resources.getResource(Schedule.class, "schedules.txt"), UTF_8);
    return Splitter.on("\n\n")
        .trimResults()
        .omitEmptyStrings()
        .splitToStream(file.replaceAll("(?m)^#.*\n", "").replaceAll("\n +", " "))
        .map(paragraph -> expand(paragraph).map(Schedule::parse).toList())
        .toList();
  }

  /** All texts that a text with alternatives stands for. */
  static Stream<String> expand(String text) {
    Matcher first = ALTERNATIVES.matcher(text);
    if (!first.find()) {
      return Stream.of(text);
    }
    return Splitter.on('|')
        .trimResults()
        .splitToStream(first.group(1))
        .flatMap(choice ->
            expand(text.substring(0, first.start()) + choice + text.substring(first.end())));
  }

  private static Schedule parse(String paragraph) {
    return new Schedule(
        paragraph.lines().findFirst().orElseThrow(),
        paragraph.lines().skip(1).map(Line::parse).toList());
  }

  List<Character> connections() {
    return lines.stream().map(Line::connection).distinct().sorted().toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
