package dev.isochrone.sql.store;

/**
 * What a table lock or an advisory lock protects.
 *
 * @param database the OID of an advisory lock's database; 0 for a table
 */
public record LockName(Kind kind, long key, int database) {
  public enum Kind {
    /** The key is the id of the stored table. */
    TABLE,
    ADVISORY,
    /** The key has two numbers of 32 bits. */
    ADVISORY_PAIR
  }

  public LockName(Kind kind, long key) {
    this(kind, key, 0);
  }

  public static LockName ofTable(int id) {
    return new LockName(Kind.TABLE, id);
  }

  public boolean isTable() {
    return kind == Kind.TABLE;
  }
}
