package dev.isochrone.chaos.application;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.Schema;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.conformance.Answer;
import dev.isochrone.sql.conformance.Choices;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * The life of one schema: takes the {@link Step}s of a seed, and compares the cluster with the
 * {@link Model} after each. Choices depend only on the seed and the model. Not thread-safe.
 */
final class Life {
  static final String DONE = "00000";
  private static final int LOST_TRANSACTIONS = 8;

  final Choices choose;
  final Model model;
  final Operator operator;
  final long seed;
  private final List<Step> repertoire;
  private final List<String> trace = new ArrayList<>();
  private final List<Step> taken = new ArrayList<>();
  private boolean isCatalogCompared;
  private Snapshot present = new Snapshot(List.of());
  private Region region = Cluster.EU;
  private @Nullable Sql sql;
  private Optional<Sql> ddl = Optional.empty();
  private @Nullable Throwable failure;
  private Optional<HeldMigration> held = Optional.empty();

  /** Ends a step for which the schema has nothing to work on. */
  private static final class NothingToPick extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  Life(long seed, Operator operator, Sql postgres) throws SQLException {
    postgres.run("SET TIME ZONE 'UTC'");
    this.seed = seed;
    this.operator = operator;
    this.choose = new Choices(seed);
    this.model = new Model(postgres);
    this.repertoire =
        Step.repertoire(
            choose,
            isMultiMaster() ? MultiMaster.LACKING : isResident() ? Spreading.LEAVING : Set.of());
  }

  /** In three of ten lives, all tables are multi-master. */
  boolean isMultiMaster() {
    return Set.of(3L, 6L, 9L).contains(seed % 10);
  }

  /** In one of ten lives, all tables are bound to a domain of both regions. */
  boolean isResident() {
    return seed % 10 == 7;
  }

  /** Whether the life writes just before a failover, and then rests until the writes are back. */
  boolean losesWrites() {
    return operator.story == Operator.Story.FAILOVER && Set.of(2L, 5L, 9L).contains(seed % 10);
  }

  /** Connects to one of the regions that serve, and takes further steps, unless one has failed. */
  void live(int steps) {
    connect(
        choose.of(operator.serving()),
        () -> {
          if (taken.isEmpty()) {
            require("CREATE SCHEMA " + schema());
            model.sql.run(ColumnType.CREATE_MOOD);
            take(Step.CREATE_TABLE);
            take(Step.CREATE_TABLE);
          }
          if (held.isPresent()) {
            held.get().finish();
            held = Optional.empty();
          }
          compare();
          for (int end = taken.size() + steps; taken.size() < end; ) {
            take(choose.of(repertoire));
          }
          Reads.verify(this);
          awaitCopies();
        });
  }

  /** Every other life erases a subject, and then restores the moment before. */
  void end() {
    if (seed % 2 == 0) {
      connect(
          region,
          () -> {
            model.moments.clear();
            take(Step.ERASE_SUBJECT);
            take(Step.RESTORE);
            Reads.verify(this);
          });
    }
  }

  /** Gives all tables their home in the region that will fail. */
  void prepareLoss() {
    if (!isMultiMaster()) {
      connect(
          operator.victim,
          () -> present.tables().forEach(table -> set(table, "home", region.name())));
    }
  }

  /** Commits transactions in a region whose link is paused. The model keeps them. */
  void writeToLose() {
    connect(
        operator.victim,
        () -> {
          for (int i = 0; i < LOST_TRANSACTIONS; i++) {
            take(choose.of(List.of(Step.RECOVER, Step.DEFER, Step.INSERT, Step.DELETE)));
          }
        });
  }

  private void connect(Region next, Executable work) {
    if (failure != null) {
      return;
    }
    region = next;
    note("-- in " + region + ", " + operator);
    try (Sql connection = operator.cluster.connectSql(region)) {
      sql = connection;
      require("SET search_path = " + schema());
      work.execute();
    } catch (Throwable e) {
      fail(e);
    }
  }

  /** Waits until the copies of multi-master tables are equal. */
  void awaitCopies() {
    if (isMultiMaster() && operator.areAllServing()) {
      operator.awaitLinks();
    }
  }

  /** Begins a migration, which is held until {@link #release}. The next steps check its outcome. */
  void hold(Callable<HeldMigration> migration) {
    try {
      held = failure == null ? Optional.of(migration.call()) : Optional.empty();
    } catch (NothingToPick e) {
      note("-- there is nothing to migrate");
    } catch (Throwable e) {
      fail(e);
    }
  }

  void release() {
    held.ifPresent(migration -> migration.trap().release());
  }

  private void fail(Throwable cause) {
    failure = cause;
    System.out.println(describeFailure()); // A long run reports only at its end.
  }

  /** Makes the next comparison include the definitions. */
  void onMigration() {
    isCatalogCompared = false;
  }

  void take(Step step) throws Exception {
    int start = trace.size();
    note("-- %s: %s".formatted(step(), step));

    try {
      step.take(this);
    } catch (NothingToPick e) {
      if (trace.size() == start + 1) {
        trace.remove(start);
        return;
      }
    }
    taken.add(step);

    compare();
  }

  /** Compares all rows, and after DDL or a command all definitions. Updates {@link #present}. */
  void compare() throws SQLException {
    Snapshot ours = isCatalogCompared ? present.withRowsOf(sql()) : Snapshot.read(sql());
    present = isCatalogCompared ? present.withRowsOf(model.sql) : Snapshot.read(model.sql);
    isCatalogCompared = true;
    model.onSnapshot(present);
    assertThat(ours.toString()).as("the schema").isEqualTo(present.toString());
  }

  /** Fails with the seed and its steps if one of them has failed. */
  void report() {
    if (failure != null) {
      throw new AssertionError(describeFailure(), failure);
    }
  }

  private String describeFailure() {
    return "seed %s failed:\n%s\n%s\nRepeat it with -Dtest=RandomApplicationTest -Dseed=%1$s"
        .formatted(seed, String.join("\n", trace), "=> " + failure);
  }

  void note(String line) {
    trace.add(line);
  }

  int step() {
    return taken.size() + 1;
  }

  List<Step> taken() {
    return taken;
  }

  /** The model at the last comparison. */
  Snapshot present() {
    return present;
  }

  /** Chooses an item that meets a condition. If there is none, the step ends. */
  <T> T pick(Collection<T> items, Predicate<T> condition) {
    List<T> fitting = items.stream().filter(condition).toList();
    if (fitting.isEmpty()) {
      throw new NothingToPick();
    }
    return choose.of(fitting);
  }

  <T> T pick(Collection<T> items) {
    return pick(items, any -> true);
  }

  Relation table(Predicate<Relation> condition) {
    return pick(present.tables(), condition);
  }

  Relation table() {
    return pick(present.tables());
  }

  /** Remembers this moment, so that later steps can return to it. */
  @CanIgnoreReturnValue
  Model.Moment remember() throws RefusedException {
    awaitCopies();
    var moment = new Model.Moment(step(), Cluster.now(), present, tableIds());
    model.moments.add(moment);
    note("-- the moment is " + moment.time());
    return moment;
  }

  Map<String, Integer> tableIds() throws RefusedException {
    Directory directory = operator.client(region).refreshDirectory();
    return Maps.toMap(
        Lists.transform(present.tables(), Relation::name),
        name -> directory.table(new TableName(schema(), name)).orElseThrow().id());
  }

  Operator.Backup backup() {
    return isResident() ? operator.residentBackup : operator.backup;
  }

  Region region() {
    return region;
  }

  /** Chooses another connection for the DDL of {@link #ours}. */
  void sendDdlTo(Optional<Sql> connection) {
    ddl = connection;
  }

  /** Sets an option that PostgreSQL lacks. */
  void set(Relation table, String option, String value) {
    ours("ALTER TABLE %s SET (%s = '%s')".formatted(table.name(), option, value), DONE);
  }

  Sql sql() {
    return requireNonNull(sql);
  }

  /**
   * Runs a statement on both servers, which must end it with the same SQLSTATE. Returns whether it
   * succeeded.
   */
  @CanIgnoreReturnValue
  boolean both(String statement) {
    String state = model.sql.state(statement);
    ours(statement, state);
    return state.equals(DONE);
  }

  /** Runs a statement that must succeed on both servers. */
  void require(String statement) throws SQLException {
    model.sql.run(statement);
    ours(statement, DONE);
  }

  /**
   * Runs a statement on the cluster alone. Like any application, it repeats it after {@code 40001}.
   */
  void ours(String statement, String... allowedStates) {
    note(statement + ";");
    isCatalogCompared &= statement.matches("(INSERT|UPDATE|DELETE) .*");
    Cluster.patiently().until(() -> attempt(statement, allowedStates));
  }

  private boolean attempt(String statement, String... allowedStates) {
    String state = DONE;
    try {
      ddl.filter(any -> !statement.matches("(SELECT|INSERT|UPDATE|DELETE) .*"))
          .orElse(sql())
          .run(statement);
    } catch (SQLException e) {
      state = e.getSQLState();
      note("--   " + state + " " + e.getMessage());
      if (String.valueOf(e.getMessage()).contains("the change waits until")
          && state.equals("55000")) {
        return false; // A link lags on a busy machine, and nothing has changed.
      }
    }
    if (state.equals("40001")) {
      return false;
    }
    assertThat(state).as("the SQLSTATE").isIn(List.of(allowedStates));
    return true;
  }

  /** Runs statements in a transaction on both servers, which must give the same answers. */
  void block(List<String> statements) {
    List<String> block = new ArrayList<>(statements);
    block.add(0, "BEGIN");
    block.add("COMMIT");
    isCatalogCompared &= statements.stream().noneMatch(each -> each.startsWith("ALTER"));
    List<Answer> expected =
        block.stream().map(each -> Answer.of(model.sql.connection(), each)).toList();
    Cluster.patiently().until(() -> attemptBlock(block, expected));
  }

  private boolean attemptBlock(List<String> block, List<Answer> expected) throws SQLException {
    for (int i = 0; i < block.size(); i++) {
      Answer answer = Answer.of(sql().connection(), block.get(i));
      note(block.get(i) + "; " + answer.message());
      if (answer.lines().contains("ERROR 40001")) {
        sql().run("ROLLBACK");
        return false;
      }
      assertThat(answer.lines()).as("the answer").isEqualTo(expected.get(i).lines());
    }
    return true;
  }

  Table grpc(Relation table) throws RefusedException {
    return operator.client(region).table(qualified(table.name()));
  }

  /** Undrops the table with this id. */
  void undrop(int id) throws RefusedException {
    note("undrop table " + id);
    isCatalogCompared = false;
    Schema schema = operator.client(region).schema();
    List<TableSpec> kept =
        schema.droppedTables().stream().filter(table -> table.id() == id).toList();
    assertThat(kept).as("the kept table").hasSize(1);
    var _ = schema.undropTable(kept.get(0));
  }

  Cluster.Result command(String line) {
    note("isochrone " + line);
    isCatalogCompared = false;
    return operator.cluster.run(
        region, line, result -> note("--   " + (result.isDone() ? "done" : result)));
  }

  String qualified(String name) {
    return schema() + "." + name;
  }

  String schema() {
    return "seed" + seed;
  }

  @Override
  public String toString() {
    return "seed " + seed;
  }
}
