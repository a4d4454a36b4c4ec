package dev.isochrone.sql.syntax;

/** The options of a role that are on or off. */
public enum RoleAttribute {
  SUPERUSER,
  INHERIT,
  CREATEROLE,
  CREATEDB,
  LOGIN,
  BYPASSRLS
}
