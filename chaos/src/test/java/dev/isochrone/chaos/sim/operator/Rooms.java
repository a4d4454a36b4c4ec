package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes a seat in a room if scans find one free, and otherwise frees one. A room is two groups of
 * rows, which begin in different regions. Each group is one partition key.
 */
final class Rooms {
  static final TableName TABLE = TableName.parse("seats");
  static final int SEATS = 2;

  private static final int ROOMS = Row.GROUPS / 2;

  private final TransactionClients clients;
  private final SimulationScheduler scheduler;
  private final List<List<Row>> rooms = new ArrayList<>();
  private final List<Losses.Seen<PhantomChecker.Scan>> scans = new ArrayList<>();

  Rooms(TransactionClients clients) {
    this.clients = clients;
    this.scheduler = clients.scheduler;
    IntStream.range(0, ROOMS).forEach(room -> rooms.add(new ArrayList<>()));
  }

  /** Two clients begin at once, so that their scans find the same. */
  void enter() {
    int room = scheduler.random().nextInt(ROOMS);
    for (int i = 0; i < 2; i++) {
      clients.begin(
          (transaction, id) ->
              transaction.scan(
                  TABLE,
                  range(2 * room),
                  first ->
                      transaction.scan(
                          TABLE,
                          range(2 * room + 1),
                          second ->
                              enter(
                                  transaction,
                                  room,
                                  new Row(TABLE, 2 * room + scheduler.random().nextInt(2), id),
                                  Stream.concat(first.stream(), second.stream())
                                      .map(Transaction.Row::key)
                                      .toList()))));
    }
  }

  private void enter(ClientTransaction transaction, int room, Row seat, List<Key> taken) {
    List<Row> seats = rooms.get(room);
    note(transaction.toString(), room, taken);
    if (taken.size() < SEATS) {
      seats.add(seat);
      transaction.write(seat, Optional.of(Document.EMPTY), transaction::commit);
    } else {
      Key freed = scheduler.oneOf(taken);
      transaction.write(
          seats.stream().filter(row -> row.key().equals(freed)).findAny().orElseThrow(),
          Optional.empty(),
          transaction::commit);
    }
  }

  /** Notes which seats are taken in all rooms. */
  void note(String reader, Predicate<Row> isTaken) {
    for (int room = 0; room < ROOMS; room++) {
      note(reader, room, rooms.get(room).stream().filter(isTaken).map(Row::key).toList());
    }
  }

  private void note(String reader, int room, List<Key> taken) {
    List<String> keys = taken.stream().map(KeyText::format).toList();
    scans.add(
        new Losses.Seen<>(
            new PhantomChecker.Scan(reader, "room " + room, keys), scheduler.millis()));
  }

  private static ScanRange range(int group) {
    return ScanRange.of(Key.of(new Row(TABLE, group, 0).key().parts().get(0)));
  }

  /** The seats that any transaction has tried to take. */
  List<Row> seats() {
    return rooms.stream().flatMap(List::stream).toList();
  }

  List<Losses.Seen<PhantomChecker.Scan>> scans() {
    return scans;
  }
}
