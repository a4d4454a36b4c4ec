package dev.isochrone.sql.function;

record Signature(String name) {
  static Signature parse(String text) {
    return new Signature(text);
  }
}
