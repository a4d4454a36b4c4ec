package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import java.util.List;

/**
 * The kinds of object that have privileges. Views count as tables.
 *
 * <p>Each constant has its own letter, all its privileges, and the privileges that {@code PUBLIC}
 * has by default. Privileges are written in PostgreSQL's letters, such as {@code r} for {@code
 * SELECT} and {@code X} for {@code EXECUTE}.
 */
public enum Securable {
  TABLE('r', "arwdDxt", ""),
  SEQUENCE('S', "rwU", ""),
  FUNCTION('f', "X", "X"),
  TYPE('T', "U", "U"),
  SCHEMA('n', "UC", ""),
  DATABASE('d', "CTc", "Tc");

  private final char letter;
  private final String all;
  private final String ofPublic;

  Securable(char letter, String all, String ofPublic) {
    this.letter = letter;
    this.all = all;
    this.ofPublic = ofPublic;
  }

  /** As in {@code pg_default_acl}. */
  public char letter() {
    return letter;
  }

  public List<Privilege> privileges() {
    return Privilege.in(all);
  }

  /** What all roles may do with a new object. */
  public List<Privilege> publicPrivileges() {
    return Privilege.in(ofPublic);
  }

  public String word() {
    return Ascii.toLowerCase(name());
  }
}
