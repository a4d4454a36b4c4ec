package dev.isochrone.chaos.application;

import dev.isochrone.sql.conformance.Choices;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What a life can do, and how often. A new feature is one line here, and one method. */
enum Step {
  INSERT(3, Writes::insert),
  INSERT_NUMBERED(2, Writes::insertNumbered),
  UPDATE(3, Writes::update),
  DELETE(1, Writes::delete),
  PUT(4, Writes::put),
  MERGE(4, Writes::merge),
  REMOVE(1, Writes::remove),
  TRUNCATE(1, Writes::truncate),
  COUNT(3, MultiMaster::count),
  COLLECT(3, MultiMaster::collect),
  SETTLE(3, MultiMaster::settle),

  EXPIRE(3, Removals::expire),
  ERASE(4, Removals::erase),
  /** Only at the end of a life, because a table with subjects keeps its key and locality. */
  ERASE_SUBJECT(0, Removals::eraseSubject),

  RECOVER(3, Blocks::recover),
  WRITE_IN_WITH(2, Blocks::writeInWith),
  DEFER(3, Blocks::defer),
  MIGRATE(4, Blocks::migrate),
  ABANDON(1, Blocks::abandon),
  INTERRUPT(4, HeldMigration::interrupt),
  TRIGGER(2, Triggering::report),
  LOCK_KEY(2, Blocks::lockKey),
  LOCK_ROW(2, Blocks::lockRow),

  GET(2, Reads::get),
  SCAN(2, Reads::scan),
  LOOK_UP(3, Reads::lookUp),
  READ_IN_ORDER(4, Reads::readInOrder),
  WATCH(2, Reads::watch),
  FOLLOW(1, Reads::follow),

  CREATE_TABLE(2, Migrations::createTable),
  RENAME_TABLE(1, Migrations::renameTable),
  SWAP_TABLES(2, Migrations::swapTables),
  DROP(2, Migrations::drop),
  ADD_COLUMN(3, Migrations::addColumn),
  RENAME_COLUMN(2, Migrations::renameColumn),
  SWAP_COLUMNS(1, Migrations::swapColumns),
  DROP_COLUMN(2, Migrations::dropColumn),
  SET_DEFAULT(1, Migrations::setDefault),
  CHANGE_TYPE(1, Migrations::changeType),
  ADD_KEY(4, Migrations::addKey),
  ADD_RULE(2, Migrations::addRule),
  ADD_INDEX(4, Migrations::addIndex),
  REINDEX(1, Migrations::reindex),
  ADD_FOREIGN_KEY(3, Migrations::addForeignKey),
  DROP_RULE(2, Migrations::dropRule),
  REPLACE_VIEW(2, Migrations::replaceView),
  MATERIALIZE(2, Migrations::materialize),
  SPREAD(2, Spreading::spread),
  RESIDE(1, Spreading::reside),
  RELOCATE(1, Spreading::relocate),
  DROP_COPIES(1, Spreading::dropCopies),

  BACK_UP(1, Recoveries::backUp),
  RESTORE_COPY(2, Recoveries::restoreCopy),
  RESTORE(2, Recoveries::restore),
  DROP_AND_UNDROP(1, Recoveries::dropAndUndrop),
  UNDROP(2, Recoveries::undrop),
  TRUNCATE_AND_UNDROP(2, Recoveries::truncateAndUndrop),
  UNDROP_COLUMN(2, Recoveries::undropColumn);

  private interface Body {
    void take(Life life) throws Exception;
  }

  private final int weight;

  // The bodies are static methods.
  @SuppressWarnings("ImmutableEnumChecker")
  private final Body body;

  Step(int weight, Body body) {
    this.weight = weight;
    this.body = body;
  }

  /**
   * The steps of one life, each as often as its weight. A life lacks a third of them, so that the
   * others meet more often, and one fault does not hide all others. {@code
   * -Dapplication.steps=REGEX} chooses them instead.
   */
  static List<Step> repertoire(Choices choose, Set<Step> lacking) {
    String only = System.getProperty("application.steps");
    return Stream.of(values())
        .filter(step -> !lacking.contains(step))
        .filter(step ->
            step == CREATE_TABLE
                || step == INSERT
                || (only == null ? !choose.oneIn(3) : step.name().matches(only)))
        .flatMap(step -> Collections.nCopies(step.weight, step).stream())
        .toList();
  }

  void take(Life life) throws Exception {
    body.take(life);
  }
}
