package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A right to an object, in the order in which {@code aclitem} prints them. */
public enum Privilege {
  INSERT('a'),
  SELECT('r'),
  UPDATE('w'),
  DELETE('d'),
  TRUNCATE('D'),
  REFERENCES('x'),
  TRIGGER('t'),
  EXECUTE('X'),
  USAGE('U'),
  CREATE('C'),
  TEMPORARY('T'),
  CONNECT('c'),

  /** Dumps of PostgreSQL 17 have it. It is never stored. */
  MAINTAIN('m');

  public static final ImmutableList<Privilege> OF_COLUMNS =
      ImmutableList.of(INSERT, SELECT, UPDATE, REFERENCES);

  private final char letter;

  Privilege(char letter) {
    this.letter = letter;
  }

  public char letter() {
    return letter;
  }

  /** Those whose letters are in a text. */
  public static List<Privilege> in(String letters) {
    return Stream.of(values()).filter(each -> letters.indexOf(each.letter) >= 0).toList();
  }

  public static Optional<Privilege> named(String word) {
    String name = Ascii.toUpperCase(word);
    return Enums.getIfPresent(Privilege.class, name.equals("TEMP") ? "TEMPORARY" : name)
        .toJavaUtil();
  }
}
