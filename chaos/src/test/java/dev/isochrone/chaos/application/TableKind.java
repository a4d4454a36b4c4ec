package dev.isochrone.chaos.application;

/** The columns of docs/sql/features.md. */
enum TableKind {
  ONE_HOME("one home", "home = 'eu-west'", "1"),
  BY_ROW("homes by row", "locality = 'by-row'", "us-east/1"),
  GLOBAL("global", "locality = 'global'", "us-east/1"),
  RESIDENT("residency by home", "locality = 'by-row', residency = 'by-home:eu,us'", "us-east/1"),
  LWW("`lww`", "policy = 'lww'", "1"),
  VECTOR("`vector`", "policy = 'vector'", "1"),
  MERGE("`merge`", "policy = 'merge'", "1");

  final String title;
  final String options;

  /** The key of gRPC for the row with the id 1, if it was inserted in us-east. */
  final String key;

  TableKind(String title, String options, String key) {
    this.title = title;
    this.options = options;
    this.key = key;
  }
}
