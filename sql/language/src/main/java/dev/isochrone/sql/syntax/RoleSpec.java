package dev.isochrone.sql.syntax;

/** The name of a role, or a keyword such as {@code current_user}. */
public record RoleSpec(String name, boolean isKeyword) {}
