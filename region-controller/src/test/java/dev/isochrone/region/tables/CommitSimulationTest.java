package dev.isochrone.region.tables;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.LoadState.Role;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Placement;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.OpenCommit;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.tables.CommitChanges.Phase;
import dev.isochrone.region.tables.CommitCommand.Decide;
import dev.isochrone.region.tables.CommitCommand.Hidden;
import dev.isochrone.region.tables.CommitCommand.Publish;
import dev.isochrone.region.tables.CommitCommand.RollBack;
import dev.isochrone.region.tables.CommitCommand.Seal;
import dev.isochrone.region.tables.CommitCommand.Stage;
import dev.isochrone.server.Stalls;
import dev.isochrone.testing.ForSeeds;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * Runs migrations against the real directory and its driver. Gateways pause and die, messages come
 * late or twice, regions fail, and other DDL interferes.
 *
 * <p>Migration n replaces one table, drops and creates another, and may patch a third. It writes n
 * into their rows and definitions, so these must always agree. It also copies a row that an
 * ordinary writer keeps changing.
 */
class CommitSimulationTest {
  private static final List<Region> REGIONS = List.of(EU, US, ASIA);
  private static final List<String> PLACES = List.of("NL", "IN");

  /** Its home never fails, so no write to it may get lost. */
  private static final String COUNTER = "FR";

  private final HomeFixture directory = new HomeFixture();
  private final ModelRegions regions = new ModelRegions(REGIONS);
  private long nanos;
  private final CommitDriver driver =
      new CommitDriver(
          directory.controlPlane(new Stalls(new NodeId("leader"), () -> this.nanos)),
          regions,
          () -> this.nanos);
  private final List<Gateway> running = new ArrayList<>();
  private final List<Gateway> paused = new ArrayList<>();
  private final List<Runnable> sent = new ArrayList<>();
  private final Set<String> decided = new HashSet<>();
  private final Deque<Region> doomed = new ArrayDeque<>(List.of(ASIA, US));
  private final Map<ModelRegions.Row, Region> homes = new HashMap<>();
  private SplittableRandom random = new SplittableRandom(0);
  private Directory view = directory.state.directory();
  private Directory writersView = view;
  private int migrations;
  private int counter;
  private int stepsToFailure;

  @ForSeeds(50)
  void migrations_underFaults_showAllOrNothing_andEnd(long seed) {
    random = new SplittableRandom(seed);
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    directory.state =
        directory.state.copy(next -> next.numbers = next.numbers.skippingTables(1_000));
    for (String name : List.of("patched", "replaced", "created")) {
      directory.apply(new TableCommand.CreateTable(name, defined(CommitsTest.table(name, 0), 0)));
    }
    writersView = view();
    for (int i = 0; i < 200; i++) {
      disturb();
      advance();
    }

    running.addAll(paused);
    int last = migrations;
    for (int i = 0; i < 3_000 && numberOf(table("patched")) <= last; i++) {
      advance();
    }
    assertThat(numberOf(table("patched"))).as("a later migration commits").isGreaterThan(last);
    assertThat(decided)
        .allMatch(id -> new CommitChanges(directory.state, id).phase() == Phase.PUBLISHED);
  }

  private void disturb() {
    int dice = random.nextInt(200);
    if (dice < 3 && !running.isEmpty()) {
      Gateway stopped = running.remove(0);
      if (random.nextBoolean()) {
        paused.add(stopped);
      }
    } else if (dice < 6 && !paused.isEmpty()) {
      running.add(paused.remove(0));
    } else if (dice == 6) {
      driver.advance(/* isLeader= */ false);
    } else if (dice == 7) {
      send(
          change("ddl-" + nanos, List.of(CommitsTest.table("t" + nanos, 0)), List.of(), List.of()));
    } else if (dice == 8) {
      running.add(new Gateway(++migrations).migrate());
    } else if (dice == 9) {
      send(new RollBack(Integer.toString(migrations)));
    } else if (dice > 160 && !sent.isEmpty()) {
      pick(sent).run();
    }
  }

  /** A failure does most harm just after an acknowledged write, so its link stops there. */
  private void onWritten(Region home, TableSpec table) {
    if (home.equals(doomed.peek())
        && stepsToFailure == 0
        && random.nextInt(table.isHidden() ? 12 : 2) == 0) {
      stepsToFailure = 1 + random.nextInt(random.nextBoolean() ? 3 : 20);
    }
  }

  private void advanceRegions() {
    if (stepsToFailure > 0 && --stepsToFailure == 0) {
      Region region = doomed.remove();
      regions.fail(region);
      homes.clear();
      directory.apply(directory.failOver(region, EU));
    }
    for (Region region : REGIONS) {
      if (random.nextBoolean()) {
        regions.freeze(region, directory.state.homes().versions().current());
      }
      if (stepsToFailure == 0 || !region.equals(doomed.peek())) {
        REGIONS.stream()
            .filter(any -> random.nextBoolean())
            .forEach(to -> regions.replicate(region, to));
      }
    }
    CommitsTest.advanceCuts(directory);
  }

  private void advance() {
    nanos += Duration.ofSeconds(1).toNanos();
    advanceRegions();
    running.forEach(gateway -> driver.renew(gateway.id));
    driver.advance(/* isLeader= */ true);
    directory
        .state
        .commits()
        .byId()
        .forEach((id, commit) -> {
          if (commit.isDecided()) {
            decided.add(id);
          }
          if (driver.takeOver(directory.state, id)) {
            running.add(new Gateway(Integer.parseInt(id)).finish());
          }
        });
    if (directory.state.commits().byId().isEmpty() && running.isEmpty() && random.nextInt(3) == 0) {
      running.add(new Gateway(++migrations).migrate());
    }
    running.removeIf(gateway -> !gateway.step());
    count();
    check();
  }

  private void count() {
    writersView = random.nextInt(6) == 0 ? view() : writersView;
    TableSpec table = writersView.table(TableName.parse("replaced")).orElseThrow();
    if (table.checkWritable().isEmpty()
        && regions.write(route(writersView, table, COUNTER, counter + 1))) {
      counter++;
    }
  }

  private void check() {
    assertThat(read(table("replaced"), COUNTER))
        .as("the last acknowledged write")
        .isEqualTo(counter);
    assertThat(numberOf(table("created"))).isEqualTo(numberOf(table("replaced")));
    for (TableSpec table : List.of(table("patched"), table("replaced"), table("created"))) {
      if (table.patchedSince().isEmpty()) {
        PLACES.forEach(place ->
            assertThat(read(table, place)).as("%s", table.name()).isEqualTo(numberOf(table)));
      }
    }
  }

  /** A node that works on a commit. It knows only the answers that it has got. */
  private final class Gateway {
    final int number;
    final String id;

    /** Each is repeated until it returns true. */
    final Deque<BooleanSupplier> steps = new ArrayDeque<>();

    OpenCommit known = new OpenCommit(0, 0, /* isSealed= */ false, Optional.empty());

    Gateway(int number) {
      this.number = number;
      this.id = Integer.toString(number);
    }

    Gateway migrate() {
      boolean hasPatch = random.nextInt(3) > 0;
      TableSpec replaced = defined(table("replaced"), number);
      TableSpec patched = defined(table("patched"), number);
      TableSpec created = defined(CommitsTest.table("created", number), number);
      List<Hidden> hidden =
          List.of(
                  new Hidden(replaced, Role.REPLACEMENT),
                  new Hidden(created, Role.NEW),
                  new Hidden(patched, Role.PATCH))
              .subList(0, hasPatch ? 3 : 2);
      steps.add(() -> call(new Stage(id, 0, 1, List.of(replaced.id()), List.of(), List.of())));
      steps.add(this::isFenced);
      steps.add(() -> call(new Stage(id, 1, 2, List.of(), List.of(), hidden)));
      steps.add(() -> write(COUNTER, any -> read(table("replaced"), COUNTER)));
      PLACES.forEach(place -> steps.add(() -> write(place, any -> number)));
      steps.add(() ->
          call(
              hasPatch
                  ? new Stage(id, 2, 3, List.of(), List.of(), List.of())
                  : new Seal(id, 2, HlcTimestamp.MIN)));
      steps.add(this::isFenced);
      steps.add(() -> {
        DefinitionCommand change =
            change(
                id,
                List.of(created),
                hasPatch ? List.of(replaced, patched) : List.of(replaced),
                List.of(table("created").id()));
        return call(
            hasPatch ? new Decide(known.fence(), change) : new Publish(known.fence(), change));
      });
      return finish();
    }

    Gateway finish() {
      steps.add(this::isFenced);
      steps.add(() -> {
        if (known.isSealed()) {
          steps.add(
              () -> call(new Publish(known.fence(), change(id, List.of(), List.of(), List.of()))));
        } else {
          PLACES.forEach(
              place -> steps.add(() -> write(place, table -> read(patchOf(table), place))));
          steps.add(() -> call(new Seal(id, known.step(), HlcTimestamp.MIN)));
        }
        finish();
        return true;
      });
      return this;
    }

    /** Returns whether there is more to do. */
    boolean step() {
      if (steps.element().getAsBoolean()) {
        steps.poll();
      }
      return !steps.isEmpty();
    }

    boolean call(CommitCommand command) {
      if (send(command).isPresent()) {
        assertThat(decided).doesNotContain(id);
        send(new RollBack(id));
        steps.clear();
      }
      return true;
    }

    boolean isFenced() {
      directory.state.commits().find(id).ifPresentOrElse(open -> known = open, steps::clear);
      return steps.isEmpty()
          || driver.checkFence(directory.state, id, Set.of()).join().toOptional().isPresent();
    }

    /** Writes a row of each table that takes the commit's rows now. */
    boolean write(String place, ToIntFunction<TableSpec> value) {
      boolean isDone = true;
      for (TableSpec table : view().tables().values()) {
        if (table.takesBulkRows(id)) {
          ModelRegions.Write write = route(view(), table, place, value.applyAsInt(table));
          sent.add(() -> regions.write(write));
          if (regions.write(write)) {
            onWritten(write.home().region(), table);
          } else {
            isDone = false;
          }
        }
      }
      return isDone;
    }
  }

  private Optional<Refusal> send(GlobalDirectoryCommand command) {
    sent.add(() -> directory.state = directory.state.apply(command).state());
    CommandResult<GlobalDirectoryState> result = directory.state.apply(command);
    directory.state = result.state();
    return result.refusal();
  }

  private DefinitionCommand change(
      String id, List<TableSpec> created, List<TableSpec> changed, List<Integer> dropped) {
    return new DefinitionCommand(
        id, directory.state.sqlTables().digest(), created, changed, dropped, HlcTimestamp.MIN);
  }

  private int read(TableSpec table, String place) {
    ModelRegions.Row row = new ModelRegions.Row(table.id(), place);
    return regions.read(
        homes.computeIfAbsent(row, any -> route(view(), table, place, 0).home().region()), row);
  }

  private static ModelRegions.Write route(Directory by, TableSpec table, String place, int value) {
    Home home =
        Placement.place(by, table, Key.of(new KeyPart.Text(place)))
            .toOptional()
            .orElseThrow()
            .home();
    return new ModelRegions.Write(
        new ModelRegions.Row(table.id(), place), value, home, by.overrides().versions().current());
  }

  private Directory view() {
    view = view.version() == directory.state.version() ? view : directory.state.directory();
    return view;
  }

  private TableSpec table(String name) {
    return view().table(TableName.parse(name)).orElseThrow();
  }

  private TableSpec patchOf(TableSpec table) {
    return view().table(table.load().open().orElseThrow().hiddenName()).orElseThrow();
  }

  private static TableSpec defined(TableSpec table, int number) {
    return table.with(table.attributes().withDefinition(Bytes.wrap(new byte[number + 1])));
  }

  private static int numberOf(TableSpec table) {
    return table.attributes().definition().length() - 1;
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
