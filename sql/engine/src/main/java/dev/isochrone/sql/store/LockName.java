package dev.isochrone.sql.store;

/** What a table lock or an advisory lock protects. */
public record LockName(Kind kind, long key) {
  public enum Kind {
    /** The key is the id of the stored table. */
    TABLE,
    ADVISORY,
    /** The key has two numbers of 32 bits. */
    ADVISORY_PAIR
  }

  public static LockName ofTable(int id) {
    return new LockName(Kind.TABLE, id);
  }

  public boolean isTable() {
    return kind == Kind.TABLE;
  }
}
