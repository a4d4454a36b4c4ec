package dev.isochrone.sql.type;

import com.google.common.base.Splitter;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The type {@code ltree}. A value is its text: labels with dots between them. A dot sorts before
 * all characters of labels, so the texts sort like the paths.
 */
public final class Ltrees {
  static final int LEVELS_MAX = 65_535;
  private static final int LABEL_LENGTH_MAX = 255;

  private Ltrees() {}

  /** Returns the text if it is a path. */
  public static String check(String text) {
    split("ltree", text).forEach(label -> checkLabel("ltree", label));
    return text;
  }

  public static List<String> labels(String path) {
    return split("ltree", path);
  }

  static List<String> split(String type, String text) {
    List<String> levels =
        text.isEmpty() ? List.of() : Splitter.on('.').limit(LEVELS_MAX + 1).splitToList(text);
    if (levels.size() > LEVELS_MAX) {
      throw tooManyLevels(type);
    }
    return levels;
  }

  static void checkLabel(String type, String label) {
    if (label.isEmpty()
        || !label.codePoints().allMatch(c -> c == '_' || Character.isLetterOrDigit(c))) {
      throw syntaxError(type).withHint("A label consists of letters, digits and underscores.");
    } else if (label.codePointCount(0, label.length()) > LABEL_LENGTH_MAX) {
      throw SqlState.NAME_TOO_LONG.error(
          "a label of %s exceeds %s characters", type, LABEL_LENGTH_MAX);
    }
  }

  static SqlException syntaxError(String type) {
    return SqlState.SYNTAX_ERROR.error("%s syntax error", type);
  }

  static SqlException tooManyLevels(String type) {
    return SqlState.PROGRAM_LIMIT_EXCEEDED.error("an %s has at most %s levels", type, LEVELS_MAX);
  }

  /** The text, bytes and order of paths. */
  static final class PathCodec implements PrintedCodec {
    @Override
    public String parse(String text, Environment environment) {
      return check(text);
    }

    @Override
    public String decode(ByteBuffer in, Environment environment) {
      return check(Input.versionedText(in));
    }

    @Override
    public void encode(String value, ByteWriter out, Environment environment) {
      TextCodec.PLAIN.encode(value, out.u8(Input.VERSION), environment);
    }

    @Override
    public int compare(String left, String right) {
      return TextCodec.PLAIN.compare(left, right);
    }
  }
}
