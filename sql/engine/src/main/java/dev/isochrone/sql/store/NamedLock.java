package dev.isochrone.sql.store;

import dev.isochrone.sql.syntax.LockMode;

/** One mode of a table lock or an advisory lock. */
public record NamedLock(LockName name, LockMode mode) {}
