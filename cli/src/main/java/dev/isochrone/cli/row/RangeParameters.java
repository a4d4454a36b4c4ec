package dev.isochrone.cli.row;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The table, the range and the limit of a scan. */
final class RangeParameters {
  @Parameters(
      index = "0",
      paramLabel = "TABLE",
      description = "The table, such as cities or shop.orders.")
  private String table = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The first components of the keys, such as FR (default: all rows).")
  private @Nullable String prefix;

  @Option(
      names = "--from",
      paramLabel = "KEY",
      description =
          "Only keys at or after this one; its first components are enough. With PREFIX, give the rest of the key, or a longer key that begins with PREFIX.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "Only keys before this one, written as for --from.")
  private @Nullable String to;

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      defaultValue = "0",
      description = "Maximum number of rows (default: all).")
  private long limit;

  Optional<String> prefix() {
    return Optional.ofNullable(prefix);
  }

  boolean hasBounds() {
    return from != null || to != null;
  }

  String table() {
    return table;
  }

  /** The maximum number of rows; 0 for all. */
  long limit() throws InputException {
    if (limit < 0) {
      throw new InputException("--limit " + limit + ": must be 0 (all rows) or more");
    }
    return limit;
  }

  ScanRange in(TableSpec spec) throws RefusedException {
    return new ScanRange(key(spec, prefix), bound(spec, prefix, from), bound(spec, prefix, to));
  }

  /**
   * Parses a bound of a scan. With the prefix {@code FR}, both {@code 42} and {@code FR/42} mean
   * the key {@code FR/42}: the text is the rest of a key after the prefix, unless it repeats the
   * prefix and goes on. So a bound never lies outside the prefix, where it would select all rows or
   * none.
   */
  static Optional<Key> bound(TableSpec table, @Nullable String prefix, @Nullable String text)
      throws RefusedException {
    if (prefix == null || text == null) {
      return key(table, text);
    }
    Key first = KeyText.parsePrefix(table, prefix).orThrow();
    int length = first.parts().size();
    Outcome<Key> asRest = KeyText.parsePrefix(table, prefix + "/" + text);
    Optional<Key> asWhole =
        KeyText.parsePrefix(table, text)
            .toOptional()
            .filter(key -> key.parts().size() >= length && key.prefix(length).equals(first))
            .filter(key -> !key.equals(first) || asRest.toOptional().isEmpty());
    return asWhole.isPresent() ? asWhole : Optional.of(asRest.orThrow());
  }

  private static Optional<Key> key(TableSpec table, @Nullable String text) throws RefusedException {
    return text == null
        ? Optional.empty()
        : Optional.of(KeyText.parsePrefix(table, text).orThrow());
  }
}
