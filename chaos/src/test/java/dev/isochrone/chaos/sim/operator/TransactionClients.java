package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.MoreCollectors;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Clients that run the transactions of {@link Appends}, {@link Bank} and {@link Rooms} on any
 * nodes.
 */
final class TransactionClients extends Server {
  private static final int OPEN_MAX = 24;
  private static final long PAUSE_MILLIS_MAX = 150;
  private static final long LOCAL_AUDIT_MILLIS = 250;

  /** Whether the lists have {@code survive = 'region'}. Only transactions then write them. */
  final boolean listsSurvive;

  private final Appends appends;
  private final Bank bank = new Bank(this);
  private final Rooms rooms = new Rooms(this);

  private long ids;
  private int open;
  private boolean isStopped;

  TransactionClients(World world, Clients plain, boolean listsSurvive) {
    super(world, new NodeId("transactions"));
    this.listsSurvive = listsSurvive;
    this.appends = new Appends(this, plain);
  }

  List<TableSpec> tables() {
    TableAttributes attributes = TableAttributes.DEFAULT.transactional();
    return List.of(
        Row.define(
            Appends.TABLE,
            /* partitionKeyColumns= */ 2,
            attributes.withSurvival(listsSurvive),
            world.sites()),
        Row.define(Bank.TABLE, /* partitionKeyColumns= */ 2, attributes, world.sites()),
        Row.define(Rooms.TABLE, /* partitionKeyColumns= */ 1, attributes, world.sites()));
  }

  @Override
  void onStart() {
    world.network().setLoss(scheduler.oneOf(List.of(0, 1, 3)));
    next();
    every(LOCAL_AUDIT_MILLIS, () -> world.anyOf(nodes()).ifPresent(this::auditLocalCopies));
  }

  /** Stops new transactions. */
  void stop() {
    isStopped = true;
  }

  private void next() {
    if (!isStopped) {
      after(scheduler.between(1, PAUSE_MILLIS_MAX), this::next);
      switch (scheduler.random().nextInt(20)) {
        case 0, 1, 2, 3, 4, 5 -> appends.append();
        case 6, 7, 8 -> appends.read();
        case 9 -> appends.scan();
        case 10, 11 -> {
          if (!listsSurvive) {
            appends.appendPlainly();
          }
        }
        case 12, 13, 14, 15 -> bank.transfer();
        case 16, 17 -> bank.audit();
        default -> rooms.enter();
      }
    }
  }

  /** Begins a transaction on any node, and passes it with its number to its statements. */
  void begin(ObjLongConsumer<ClientTransaction> statements) {
    long id = nextId();
    world
        .anyOf(nodes())
        .filter(node -> open < OPEN_MAX && reaches(node))
        .flatMap(node -> ClientTransaction.begin(this, node, "T" + id))
        .ifPresent(
            transaction -> {
              open++;
              transaction.onEnd(ending -> open--);
              statements.accept(transaction, id);
            });
  }

  private void auditLocalCopies(Node node) {
    bank.accounts().forEach(row -> ResolvedCopies.checkPrepares(node, row));
    ResolvedCopies.read(node, bank.accounts())
        .ifPresent(
            copies -> {
              scheduler.count("audits of local copies");
              bank.note(copies.toString(), copies::documentOf);
            });
  }

  /** A transaction, prepare, verdict or lock that is left. */
  Optional<String> findUnfinished() {
    if (open > 0) {
      return Optional.of(open + " transactions have not ended");
    }
    return world.members().stream()
        .flatMap(site -> site.openNodes().stream())
        .flatMap(node -> unfinished(node).map(what -> node + " still has " + what))
        .findFirst();
  }

  /** A partition that has merged keeps its records while its parent waits for its history. */
  private static Stream<?> unfinished(Node node) {
    Stream<String> stored =
        node.replicas().applied().keySet().stream()
            .filter(node.replicas().region().layout()::contains)
            .map(partition -> node.replicas().find(partition).orElseThrow().transactions())
            .filter(records -> !records.isEmpty())
            .map(
                records ->
                    records.prepares() + ", " + records.verdicts() + ", " + records.intents());
    return Stream.of(
            node.transactions().list().stream(),
            stored,
            node.gateway().writes().locks().owners().stream().map(id -> "a lock of " + id))
        .flatMap(each -> each);
  }

  /** Some rows, perhaps one twice. Often they began in one region. */
  List<Row> someOf(List<Row> rows, int count) {
    int region = scheduler.random().nextInt(World.FIRST_REGIONS);
    boolean isLocal = scheduler.chance(40);
    List<Row> chosen = new ArrayList<>();
    while (chosen.size() < count) {
      int index = scheduler.random().nextInt(rows.size());
      if (!isLocal || index % World.FIRST_REGIONS == region) {
        chosen.add(rows.get(index));
      }
    }
    return chosen;
  }

  /** The document that a scan has found for a row. */
  static Optional<Document> documentOf(Row row, List<Transaction.Row> found) {
    return found.stream()
        .filter(each -> each.key().equals(row.key()))
        .collect(MoreCollectors.toOptional())
        .flatMap(Transaction.Row::document);
  }

  Directory anyDirectory() {
    return world.anyOf(nodes()).map(Node::directory).orElseGet(world.global()::directory);
  }

  /** Now and then also those of regions that have left. */
  private List<Node> nodes() {
    return (scheduler.chance(20) ? world.sites() : world.members())
        .stream().flatMap(site -> site.openNodes().stream()).toList();
  }

  long nextId() {
    return ++ids;
  }

  /** All rows that may have been written. */
  List<Row> rows() {
    return hasStarted()
        ? Stream.of(appends.rows(), bank.accounts(), rooms.seats()).flatMap(List::stream).toList()
        : List.of();
  }

  /** The rows of one table that transactions use now. */
  List<Row> presentRows() {
    return scheduler.oneOf(
        Stream.of(appends.presentRows(), bank.accounts(), rooms.seats())
            .filter(rows -> !rows.isEmpty())
            .toList());
  }

  Appends appends() {
    return appends;
  }

  Bank bank() {
    return bank;
  }

  Rooms rooms() {
    return rooms;
  }
}
