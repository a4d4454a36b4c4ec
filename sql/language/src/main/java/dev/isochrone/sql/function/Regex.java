package dev.isochrone.sql.function;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Environment;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression of PostgreSQL that is compiled for the library RE2 by {@link
 * RegexTranslator}.
 *
 * <p>RE2 always agrees with PostgreSQL on whether a text matches. For some patterns it might choose
 * other bounds for the match or its groups. Asking for those bounds then fails as not supported,
 * instead of giving a different result.
 */
final class Regex {
  private final Pattern pattern;

  /**
   * Names the feature of the pattern for which RE2 might find other bounds of a match than
   * PostgreSQL. Empty if the bounds are the same.
   */
  private final Optional<String> inexactPart;

  /** Whether RE2 certainly captures the same groups as PostgreSQL. */
  private final boolean areGroupsExact;

  /**
   * Whether the pattern is for a {@link FramedText}. RE2's word boundaries know only ASCII letters.
   * So such a text puts each character into a <b>frame</b> of fixed width, between ASCII markers of
   * the same kind, and the pattern is rewritten to match whole frames.
   */
  private final boolean isFramed;

  Regex(
      String re2,
      boolean isLazy,
      Optional<String> inexactPart,
      boolean areGroupsExact,
      boolean isFramed) {
    try {
      this.pattern = Pattern.compile(re2, isLazy ? 0 : Pattern.LONGEST_MATCH);
    } catch (PatternSyntaxException e) {
      throw SqlException.notSupported("this regular expression: " + e.getDescription());
    }
    this.inexactPart = inexactPart;
    this.areGroupsExact = areGroupsExact;
    this.isFramed = isFramed;
  }

  /** Estimates the memory of the compiled pattern, in instructions. */
  int size() {
    // One instruction can hold a whole class of Unicode.
    return pattern.programSize() + pattern.pattern().length() / 64;
  }

  int groupCount() {
    return pattern.groupCount();
  }

  boolean isFoundIn(String text, Environment environment) {
    return new Search(text, 0, environment).next();
  }

  /** Searches from an index of the text. */
  Search search(String text, int from, Environment environment) {
    if (inexactPart.isPresent()) {
      throw SqlException.notSupported(inexactPart.get());
    }
    return new Search(text, from, environment);
  }

  /**
   * Moves from match to match in one text. Its indexes are those of the original text, although the
   * matcher may count in a framed text, which is {@code width} times as long.
   */
  final class Search {
    private final String text;
    private final Matcher matcher;
    private final int width = isFramed ? FramedText.WIDTH : 1;
    private int from;

    private Search(String text, int from, Environment environment) {
      this.text = text;
      this.matcher =
          pattern.matcher(new Cancellable(isFramed ? new FramedText(text) : text, environment));
      this.from = from;
    }

    boolean next() {
      do {
        if (from > text.length() || !matcher.find(from * width)) {
          return false;
        }
        from = end();
        // After an empty match, the next search begins one character later.
        if (start() == from) {
          from += from < text.length() ? Character.charCount(text.codePointAt(from)) : 1;
        }
      } while (matcher.start() % width != 0); // An empty match within a frame.
      return true;
    }

    int start() {
      return matcher.start() / width;
    }

    int end() {
      return matcher.end() / width;
    }

    /** Null if the group does not exist or has not matched. Group 0 is the whole match. */
    @Nullable String group(int number) {
      if (number > groupCount()) {
        return null;
      } else if (number > 0 && !areGroupsExact) {
        throw SqlException.notSupported(
            "capturing in a regular expression with repeated groups or ambiguous alternatives");
      }
      return matcher.start(number) < 0
          ? null
          : text.substring(matcher.start(number) / width, matcher.end(number) / width);
    }
  }

  /** Lets a statement end in the middle of a search, which RE2 itself has no means for. */
  private record Cancellable(CharSequence text, Environment environment) implements CharSequence {
    @Override
    public char charAt(int index) {
      if (index % 256 == 0) {
        environment.checkCancelled();
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text.toString();
    }
  }
}
