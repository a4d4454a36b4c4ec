package dev.isochrone.chaos.application;

import java.util.ArrayList;
import java.util.List;

/** The step that gives tables a locality for a while. The model must not notice. */
final class Spreading {
  private static final int STEPS = 4;

  /** They use no key of gRPC, and remember no moment that could bring the locality back. */
  private static final List<Step> MEANWHILE =
      List.of(
          Step.INSERT,
          Step.INSERT_NUMBERED,
          Step.UPDATE,
          Step.DELETE,
          Step.RECOVER,
          Step.WRITE_IN_WITH,
          Step.LOCK_ROW,
          Step.READ_IN_ORDER,
          Step.FOLLOW,
          Step.ADD_COLUMN,
          Step.ADD_RULE,
          Step.ADD_INDEX,
          Step.ADD_FOREIGN_KEY,
          Step.REINDEX,
          Step.DROP_AND_UNDROP);

  private Spreading() {}

  static void spread(Life life) throws Exception {
    Relation table = life.table();
    boolean isGlobal = life.choose.oneIn(3);
    set(life, table, "locality", isGlobal ? "global" : "by-row");
    List<Relation> spread = new ArrayList<>(isGlobal ? List.of() : inherit(life, table));
    spread.add(table);
    for (int i = 0; i < STEPS; i++) {
      if (!isGlobal) {
        life.ours(
            "UPDATE %s SET sql_home = '%s' WHERE id %% 2 = %s"
                .formatted(table.name(), life.choose.of(List.of(Cluster.EU, Cluster.US)), i % 2),
            Life.DONE);
      }
      life.take(life.choose.of(MEANWHILE));
    }
    for (Relation each : spread) {
      set(life, each, "home", life.choose.of(life.operator.serving()).name());
    }
  }

  /** Returns the children that now follow a parent. Deferred keys would differ from the model. */
  private static List<Relation> inherit(Life life, Relation parent) {
    String key = "FOREIGN KEY \\((\\w)\\) REFERENCES " + parent.name() + "\\b(?!.*DEFERRED).*";
    List<Relation> children = new ArrayList<>();
    for (Relation child : life.present().tables()) {
      for (String rule : child.rules().keySet()) {
        if (rule.matches(key) && !child.equals(parent)) {
          set(life, child, "home_of", rule.replaceFirst(key, "$1"));
          children.add(child);
        }
      }
    }
    return children;
  }

  private static void set(Life life, Relation table, String option, String value) {
    life.ours("ALTER TABLE %s SET (%s = '%s')".formatted(table.name(), option, value), Life.DONE);
  }
}
