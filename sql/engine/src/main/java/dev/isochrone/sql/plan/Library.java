package dev.isochrone.sql.plan;

import dev.isochrone.sql.function.Routines;
import java.util.List;

/**
 * The built-in functions and system tables, such as those of {@code pg_catalog}. Unlike a user's
 * objects they are not stored, and every statement can name them.
 */
public record Library(Routines routines, List<SystemTable> tables) {}
