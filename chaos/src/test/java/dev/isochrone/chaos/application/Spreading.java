package dev.isochrone.chaos.application;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The steps that place tables. The model must not notice. */
final class Spreading {
  /** They would take rows out of a life's domain, most by {@code CREATE TABLE AS}. */
  static final Set<Step> LEAVING = Set.of(Step.RESIDE, Step.MIGRATE, Step.ABANDON, Step.INTERRUPT);

  private static final int STEPS = 4;

  /** They use no key of gRPC, and remember no moment that could bring the locality back. */
  private static final List<Step> MEANWHILE =
      List.of(
          Step.INSERT,
          Step.INSERT_NUMBERED,
          Step.UPDATE,
          Step.DELETE,
          Step.EXPIRE,
          Step.ERASE,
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

  private static final List<Step> IN_ALL_DOMAINS =
      List.of(
          Step.ADD_KEY,
          Step.ADD_INDEX,
          Step.CHANGE_TYPE,
          Step.DROP_COLUMN,
          Step.SWAP_COLUMNS,
          Step.TRUNCATE);

  private Spreading() {}

  static void spread(Life life) throws Exception {
    Relation table = life.table();
    boolean isGlobal = life.choose.oneIn(3);
    life.set(table, "locality", isGlobal ? "global" : "by-row");
    List<Relation> spread = new ArrayList<>(isGlobal ? List.of() : inherit(life, table));
    spread.add(table);
    if (!life.isResident()) { // A life's domain has no heir.
      life.set(table, "survive", "region");
    }
    for (int i = 0; i < STEPS; i++) {
      if (!isGlobal) {
        life.ours(
            "UPDATE %s SET sql_home = '%s' WHERE id %% 2 = %s"
                .formatted(table.name(), life.choose.of(List.of(Cluster.EU, Cluster.US)), i % 2),
            Life.DONE);
      }
      life.take(life.choose.of(MEANWHILE));
    }
    Reads.verify(life);
    life.set(table, "survive", "zone");
    for (Relation each : spread) {
      life.set(each, "home", life.choose.of(life.operator.serving()).name());
    }
  }

  static void relocate(Life life) {
    Relation table = life.table(any -> life.operator.areAllServing());
    life.command(
            "table relocate %s --pinned %s"
                .formatted(life.qualified(table.name()), life.pick(life.operator.serving())))
        .requireDone();
  }

  /** Keeps a table only at its home for some steps. */
  static void dropCopies(Life life) throws Exception {
    Relation table = life.table(any -> life.operator.areAllServing());
    String relocate = "table relocate " + life.qualified(table.name()) + " --copies ";
    // Copies go with their history and return without it, so a backup that lagged would get a hole.
    life.backup().reach(Cluster.now());
    life.command(relocate + "none").requireDone();
    for (int i = 0; i < STEPS; i++) {
      life.take(life.choose.of(MEANWHILE));
    }
    life.command(relocate + "all").requireDone();
    life.backup().reach(Cluster.now());
  }

  /**
   * Gives all tables residency by home. Their rows are in the life's domain, and their DDL comes
   * from the other. No statement undoes a residency, so the tables are dropped at the end.
   */
  static void reside(Life life) throws Exception {
    Region abroad = life.pick(life.operator.serving(), each -> !each.equals(life.region()));
    life.require("DROP MATERIALIZED VIEW IF EXISTS m");
    life.compare();
    List<Relation> tables = life.present().tables();
    for (Relation table : tables) {
      life.set(table, "locality", "by-row");
      life.ours("UPDATE %s SET sql_home = '%s'".formatted(table.name(), life.region()), Life.DONE);
    }
    // A residency purges the tables' past, and the backup has no rows of domains.
    life.backup().reach(Cluster.now());
    List<Model.Moment> restorable = List.copyOf(life.model.moments);
    life.ours("SET isochrone.domain = '%s'".formatted(life.region()), Life.DONE);
    try (Sql far = life.operator.cluster.connectSql(abroad)) {
      far.run("SET search_path = " + life.schema());
      life.sendDdlTo(Optional.of(far));
      tables.forEach(table -> life.set(table, "residency", "by-home:eu-west,us-east"));
      for (int i = 0; i < 2 * STEPS; i++) {
        life.take(
            i % 2 == 0
                ? life.pick(IN_ALL_DOMAINS)
                : life.pick(MEANWHILE, step -> step != Step.LOCK_ROW && step != Step.FOLLOW));
      }
      life.sendDdlTo(Optional.empty());
    }
    Reads.verify(life);
    for (Relation table : tables) {
      life.require("DROP TABLE " + table.name() + " CASCADE");
    }
    life.model.moments.retainAll(restorable);
    life.model.kept.clear();
  }

  /** Returns the children that now follow a parent. Deferred keys would differ from the model. */
  private static List<Relation> inherit(Life life, Relation parent) {
    List<Relation> children = new ArrayList<>();
    for (ForeignKey key : life.present().keysTo(parent)) {
      if (!key.rule().contains("DEFERRED") && !key.child().equals(parent)) {
        life.set(key.child(), "home_of", key.column());
        children.add(key.child());
      }
    }
    return children;
  }
}
