package dev.isochrone.sql.session;

import dev.isochrone.sql.error.SqlState;
import java.util.List;

/**
 * Whether values travel as text or in binary.
 *
 * @param areBinary none if all are text, one for all, or one for each
 */
public record Formats(List<Boolean> areBinary) {
  public static final Formats TEXT = new Formats(List.of());
  static final Formats BINARY = new Formats(List.of(true));

  public boolean isBinary(int index) {
    return !areBinary.isEmpty() && areBinary.get(areBinary.size() == 1 ? 0 : index);
  }

  /** Throws unless these formats fit so many values. */
  public void checkCount(int count, String what) {
    if (areBinary.size() > 1 && areBinary.size() != count) {
      throw SqlState.PROTOCOL_VIOLATION.error(
          "bind message has %s formats but %s %s", areBinary.size(), count, what);
    }
  }
}
