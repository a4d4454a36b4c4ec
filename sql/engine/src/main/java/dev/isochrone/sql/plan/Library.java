package dev.isochrone.sql.plan;

import dev.isochrone.sql.function.Routines;
import java.util.List;

/** The functions and tables that exist in every schema. */
public record Library(Routines routines, List<SystemTable> tables) {}
