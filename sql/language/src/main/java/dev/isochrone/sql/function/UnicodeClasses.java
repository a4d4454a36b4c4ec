package dev.isochrone.sql.function;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.UnicodeSet;
import java.util.Locale;
import java.util.Map;

/**
 * Expands character classes of regular expressions, such as {@code [:alpha:]}, to Unicode, as the
 * GNU C library defines them. The sets are written in ICU's syntax. The results are ranges of code
 * points, which go between the brackets of a pattern for the regex library RE2.
 */
final class UnicodeClasses {
  private static final String ALNUM = "[[:Alphabetic:][:Nd:]]";
  private static final String SPACE = "[[:White_Space:]-[\\x{85}\\x{a0}\\x{2007}\\x{202f}]]";
  private static final String PRINT = "[^[:Cc:][:Cs:][:Cn:][:Zl:][:Zp:]]";
  private static final Map<String, String> CLASSES =
      Map.of(
          "alnum",
          ALNUM,
          "alpha",
          ALNUM + "-[0-9]",
          "word",
          ALNUM + "_",
          "lower",
          "[:Lowercase:]",
          "upper",
          "[:Uppercase:][:Lt:]",
          "space",
          SPACE,
          "cntrl",
          "[:Cc:]",
          "print",
          PRINT,
          "graph",
          PRINT + "-" + SPACE,
          "punct",
          PRINT + "-" + SPACE + "-" + ALNUM);
  private static final UnicodeSet CASED = new UnicodeSet("[:Changes_When_Casemapped:]").freeze();

  private UnicodeClasses() {}

  /** Whether the class has a definition for Unicode. False for the classes that have only ASCII. */
  static boolean has(String name) {
    return CLASSES.containsKey(name);
  }

  static String members(String name, boolean isNegated) {
    return ranges(new UnicodeSet((isNegated ? "[^" : "[") + CLASSES.get(name) + "]"));
  }

  /** A range of code points, and their other cases. */
  static String withCases(int from, int to) {
    UnicodeSet all = new UnicodeSet(from, to);
    for (String letter : new UnicodeSet(from, to).retainAll(CASED)) {
      int c = letter.codePointAt(0);
      all.add(UCharacter.toLowerCase(c)).add(UCharacter.toUpperCase(c));
    }
    return ranges(all);
  }

  private static String ranges(UnicodeSet set) {
    StringBuilder out = new StringBuilder();
    for (UnicodeSet.EntryRange range : set.ranges()) {
      out.append(
          String.format(Locale.ROOT, "\\x{%x}-\\x{%x}", range.codepoint, range.codepointEnd));
    }
    return out.toString();
  }
}
