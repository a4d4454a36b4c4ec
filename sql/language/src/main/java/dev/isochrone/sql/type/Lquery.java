package dev.isochrone.sql.type;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlState;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An {@code lquery} value: a pattern for the paths of {@link Ltrees}. Its <b>levels</b> stand
 * between dots, and each matches some consecutive labels of a path. A level is a star, or has
 * <b>variants</b> with bars between them. {@code top.*{1,2}.a|b} matches {@code top.x.a} and {@code
 * top.x.y.b}.
 */
public final class Lquery implements TextValue {
  private static final String TYPE = "lquery";
  private static final int LENGTH_MAX = 100_000;
  private static final String FLAGS = "%@*";
  private static final Pattern LEVEL = Pattern.compile("(!?)([^{]+)(?:\\{(\\d+|\\d*,\\d*)})?");
  private static final Splitter WORDS = Splitter.on('_').omitEmptyStrings();

  /** A label. Its flags compare it word by word (%), in any case (@), or as a prefix (*). */
  private record Variant(String label, String flags) {
    boolean matches(String other) {
      return flags.contains("%")
          ? Iterables.all(
              WORDS.split(label),
              word -> Iterables.any(WORDS.split(other), each -> matches(word, each)))
          : matches(label, other);
    }

    private boolean matches(String wanted, String found) {
      return (flags.contains("*") || wanted.length() == found.length())
          && found.regionMatches(flags.contains("@"), 0, wanted, 0, wanted.length());
    }
  }

  /**
   * One level of a pattern. It matches from {@code least} to {@code most} labels.
   *
   * @param variants empty for a star, which matches any label
   * @param hasCount whether the count was written, and so is printed
   */
  private record Level(
      boolean isNegated, List<Variant> variants, int least, int most, boolean hasCount) {
    boolean matches(String label) {
      return variants.isEmpty()
          || isNegated != Iterables.any(variants, each -> each.matches(label));
    }

    String text() {
      boolean isOpen = most == Ltrees.LEVELS_MAX;
      String count =
          least == most
              ? "{" + least + "}"
              : "{" + (least == 0 ? "" : least) + "," + (isOpen ? "" : most) + "}";
      if (variants.isEmpty()) {
        return least == 0 && isOpen ? "*" : "*" + count;
      }
      return (isNegated ? "!" : "")
          + String.join("|", Lists.transform(variants, each -> each.label + each.flags))
          + (hasCount ? count : "");
    }
  }

  private final List<Level> levels;
  private final String text;

  /** Reads a pattern. Its printed text is never longer. */
  Lquery(String written) {
    if (written.isEmpty()) {
      throw Ltrees.syntaxError(TYPE);
    } else if (written.length() > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("an lquery exceeds %s characters", LENGTH_MAX);
    }
    levels = Ltrees.split(TYPE, written).stream().map(Lquery::level).toList();
    text = String.join(".", Lists.transform(levels, Level::text));
  }

  private static Level level(String written) {
    Matcher form = LEVEL.matcher(written);
    if (!form.matches()) {
      throw Ltrees.syntaxError(TYPE);
    }
    boolean isNegated = !form.group(1).isEmpty();
    boolean isStar = !isNegated && form.group(2).equals("*");
    List<Variant> variants =
        isStar
            ? List.of()
            : Splitter.on('|').splitToStream(form.group(2)).map(Lquery::variant).toList();
    boolean hasCount = form.group(3) != null;
    List<String> bounds =
        Splitter.on(',').splitToList(hasCount ? form.group(3) : isStar ? "," : "1");
    int least = count(bounds.get(0), 0);
    int most = count(bounds.getLast(), Ltrees.LEVELS_MAX);
    if (least > most) {
      throw Ltrees.syntaxError(TYPE).withDetail("A lower limit is greater than its upper limit.");
    }
    return new Level(isNegated, variants, least, most, hasCount);
  }

  private static int count(String digits, int byDefault) {
    Integer count = digits.isEmpty() ? Integer.valueOf(byDefault) : Ints.tryParse(digits);
    if (count == null || count > Ltrees.LEVELS_MAX) {
      throw Ltrees.tooManyLevels(TYPE);
    }
    return count;
  }

  private static Variant variant(String written) {
    String label = CharMatcher.anyOf(FLAGS).trimTrailingFrom(written);
    Ltrees.checkLabel(TYPE, label);
    return new Variant(
        label,
        FLAGS
            .chars()
            .mapToObj(Character::toString)
            .filter(written::contains)
            .collect(Collectors.joining()));
  }

  /**
   * Whether the whole path matches. Level by level, it computes all positions in the path at which
   * the pattern so far can end. So it tests each level against each label at most once.
   */
  public boolean matches(String path, Environment environment) {
    List<String> labels = Ltrees.labels(path);
    BitSet ends = new BitSet();
    ends.set(0);
    for (int i = 0; i < levels.size() && !ends.isEmpty(); i++) {
      ends = advance(ends, levels.get(i), labels, environment);
    }
    return ends.get(labels.size());
  }

  /**
   * Returns the positions at which a level can end, if it begins at one of {@code starts}. For each
   * end, it suffices to test the latest start that leaves {@code least} labels: all labels from
   * there must match, and there must be at most {@code most} of them.
   */
  private static BitSet advance(
      BitSet starts, Level level, List<String> labels, Environment environment) {
    BitSet ends = new BitSet();
    int first = starts.nextSetBit(0);
    int latestStart = -1;
    int matchingSince = first;
    for (int end = first; end <= labels.size(); end++) {
      environment.checkCancelled();
      if (end > first && !level.matches(labels.get(end - 1))) {
        matchingSince = end;
      }
      if (end >= level.least && starts.get(end - level.least)) {
        latestStart = end - level.least;
      }
      ends.set(end, latestStart >= matchingSince && end - latestStart <= level.most);
    }
    return ends;
  }

  @Override
  public Type type() {
    return Types.LQUERY;
  }

  @Override
  public String text() {
    return text;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Lquery query && text.equals(query.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }
}
