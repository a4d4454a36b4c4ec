package dev.isochrone.backup.archive;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file in a backup: {@code folder/id-index-writer}. The file has rows or a catalog.
 * Rows belong to a <b>chain</b>, a full copy of a table followed by its later changes. A
 * <b>catalog</b> is a copy of the cluster's definitions.
 *
 * @param id of the chain or catalog. The backup's manifest, which lists the files that count, has
 *     not used the ids above its last one
 * @param index the file's position in its chain; 0 for a catalog
 * @param writer the id of the backup's writer that created the file
 */
record FileName(String folder, int id, int index, long writer) {
  static final String ROWS = "rows";
  static final String CATALOGS = "catalogs";

  /** Also matches the temporary name of a file that was never finished, which has a suffix. */
  private static final Pattern FORM =
      Pattern.compile("(\\w+)/(\\d{9})-(\\d{9})-([0-9a-f]{16})(\\..*)?");

  static Optional<FileName> parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? Optional.of(
            new FileName(
                parts.group(1),
                Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                Long.parseUnsignedLong(parts.group(4), 16)))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s/%09d-%09d-%016x", folder, id, index, writer);
  }
}
