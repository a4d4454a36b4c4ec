package dev.isochrone.importer.format;

import dev.isochrone.model.document.ValueType;
import java.util.regex.Pattern;

/**
 * Rewrites the numbers of one file with a decimal point and without groups of thousands.
 *
 * <p>Only numbers such as 1,234 and 1.234 have two readings, and are called <b>doubtful</b>. The
 * file's other numbers decide between the readings: 12,5 proves that the decimal mark is a comma.
 * So the caller shows fields to {@code observe} before it calls {@code normalize}.
 */
final class DecimalMarks {
  private static final Pattern DOUBTFUL = Pattern.compile("[+-]?[1-9]\\d{0,2}[.,]\\d{3}");
  private static final Pattern WITH_COMMA =
      Pattern.compile("[+-]?([1-9]\\d{0,2}([.\\h]\\d{3})++|\\d++)(,\\d++)?");
  private static final Pattern WITH_POINT =
      Pattern.compile("[+-]?([1-9]\\d{0,2}([,\\h]\\d{3})++|\\d++)(\\.\\d++)?");
  private static final Pattern GROUPING = Pattern.compile("[,\\h]");

  private final boolean presumesPoint;
  private final Detections detections;

  /**
   * Whether any number has proved a decimal comma; {@code hasPoint} says the same of a decimal
   * point.
   */
  private boolean hasComma;

  private boolean hasPoint;

  /** Whether a decimal point was proved before any comma. Then 1.234 is a fraction. */
  private boolean isPointFirst;

  /** With {@code presumesPoint}, 1.234 is a fraction unless a decimal comma precedes it. */
  DecimalMarks(boolean presumesPoint, Detections detections) {
    this.presumesPoint = presumesPoint;
    this.detections = detections;
  }

  /** Notes the mark that a field proves. Returns whether its reading depends on later rows. */
  boolean observe(String text) {
    String word = word(text);
    boolean isDoubtful = DOUBTFUL.matcher(word).matches();
    boolean fitsPoint = WITH_POINT.matcher(word).matches();
    // A number proves a mark if it fits only one of them. A doubtful number counts only as proof of
    // a presumed point.
    if (isDoubtful
        ? (presumesPoint && word.contains("."))
        : fitsPoint != WITH_COMMA.matcher(word).matches()) {
      hasPoint |= fitsPoint;
      hasComma |= !fitsPoint;
      isPointFirst |= !hasComma;
    }
    return isDoubtful && !hasPoint;
  }

  /** Rewrites a field that was observed. Texts that are no numbers stay as they are. */
  String normalize(ValueType type, String text) throws InvalidLineException {
    String word = word(text);
    if (DOUBTFUL.matcher(word).matches()
        ? (isPointFirst && word.contains("."))
        : WITH_POINT.matcher(word).matches()) {
      return GROUPING.matcher(word).replaceAll("");
    } else if (!WITH_COMMA.matcher(word).matches()) {
      return text;
    } else if (hasComma && !hasPoint) {
      detections.add("decimal_mark", "comma");
      return GROUPING.matcher(word.replace(".", "").replace(',', '.')).replaceAll("");
    }
    throw FieldDialect.ambiguous(
        type,
        text,
        hasPoint
            ? "the file has numbers with points and with commas; correct them, or import it from its start with --decimal-comma"
            : "it could be a fraction or thousands; use --decimal-comma if commas mark fractions, or else "
                + (word.contains(".") ? "--delimiter ';'" : "remove them"));
  }

  private static String word(String text) {
    return text.strip().replace('−', '-');
  }
}
