package dev.isochrone.model.home;

import dev.isochrone.model.bytes.Bytes;
import java.util.Locale;
import java.util.Optional;

/**
 * Names a set of rows that move together to another home (a {@link HomeScope}) in the directory,
 * without revealing data of rows. A table's <b>home rule</b> gives each row a home, for example NL
 * and FR to eu-west. A scope is one partition key, all rows with one value such as NL, or all rows
 * that the rule gives to a region.
 *
 * @param token a keyed hash of the scope, so that the directory contains no key of a row
 * @param name the region, for a scope of the kind {@code REGION}. The value, if the home rule is by
 *     value or by region column. Otherwise empty
 */
public record ScopeId(Kind kind, Bytes token, Optional<String> name) {
  /** Narrowest first. The numbers are stored on disk. */
  public enum Kind {
    KEY(1),
    VALUE(2),
    REGION(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  public ScopeId {
    if (kind != Kind.VALUE && name.isPresent() != (kind == Kind.REGION)) {
      throw new IllegalArgumentException("a region has a name, and a key has none");
    }
  }

  /** For people: {@code value NL}, {@code region us-east} or {@code key #3fa85f64}. */
  @Override
  public String toString() {
    String hex = token.toHex();
    return kind.name().toLowerCase(Locale.ROOT)
        + " "
        + name.orElse("#" + hex.substring(0, Math.min(8, hex.length())));
  }
}
