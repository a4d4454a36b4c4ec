package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.check.transaction.ListTransaction;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads lists and appends to them: in transactions, and with strong gets and conditional puts. */
final class Appends {
  static final TableName TABLE = TableName.parse("lists");

  private static final int PRESENT_LISTS = 2 * Row.GROUPS;
  private static final int ELEMENTS_MAX = 12;

  /** The accesses of a transaction that has not ended. */
  private final class Recording {
    final long id;
    final long invokedNanos = scheduler.nanos();
    final List<ListTransaction.Access> accesses = new ArrayList<>();

    Recording(long id) {
      this.id = id;
    }

    List<Long> read(Row row, Optional<Document> document) {
      List<Long> found = elements(document);
      accesses.add(new ListTransaction.Read(row.toString(), found));
      if (found.size() >= ELEMENTS_MAX && present.contains(row)) {
        present.set(present.indexOf(row), addRow(present.indexOf(row)));
      }
      return found;
    }

    Optional<Document> append(Row row, List<Long> found) {
      accesses.add(new ListTransaction.Append(row.toString(), ++elements));
      return Optional.of(withElement(found, elements));
    }

    void end(ClientTransaction.Ending ending, boolean readsNewest) {
      history.add(
          new ListTransaction(
              id,
              readsNewest,
              invokedNanos,
              ending == ClientTransaction.Ending.ACKNOWLEDGED
                  ? scheduler.nanos()
                  : ListTransaction.NEVER,
              switch (ending) {
                case ACKNOWLEDGED, UNCONFIRMED -> ListTransaction.Outcome.COMMITTED;
                case ABORTED -> ListTransaction.Outcome.ABORTED;
                case UNKNOWN -> ListTransaction.Outcome.UNKNOWN;
              },
              accesses));
    }
  }

  private final TransactionClients clients;
  private final SimulationScheduler scheduler;
  private final Clients plain;
  private final List<Row> rows = new ArrayList<>();
  private final List<Row> present = new ArrayList<>();
  private final List<ListTransaction> history = new ArrayList<>();

  private long elements;

  Appends(TransactionClients clients, Clients plain) {
    this.clients = clients;
    this.scheduler = clients.scheduler;
    this.plain = plain;
    IntStream.range(0, PRESENT_LISTS).forEach(place -> present.add(addRow(place)));
  }

  private Row addRow(int place) {
    rows.add(new Row(TABLE, place % Row.GROUPS, rows.size()));
    return rows.get(rows.size() - 1);
  }

  /** Reads some lists, and appends to most of them. Other clients watch the commit. */
  void append() {
    List<Row> chosen = clients.someOf(present, (int) scheduler.between(1, 4));
    boolean locks = scheduler.chance(30);
    begin(
        (transaction, recording) -> {
          transaction.onEnd(
              ending -> {
                if (ending == ClientTransaction.Ending.ACKNOWLEDGED && scheduler.chance(50)) {
                  clients.after(1, () -> read(List.of(scheduler.oneOf(chosen))));
                }
              });
          access(
              transaction,
              recording,
              chosen,
              locks,
              () -> {
                transaction.commit();
                if (chosen.size() > 1 && scheduler.chance(40)) {
                  watch(chosen, 20);
                }
              });
        });
  }

  private void access(
      ClientTransaction transaction,
      Recording recording,
      List<Row> left,
      boolean locks,
      Runnable last) {
    if (left.isEmpty()) {
      last.run();
      return;
    }
    Row row = left.get(0);
    Runnable next = () -> access(transaction, recording, left.subList(1, left.size()), locks, last);
    transaction.get(
        List.of(row),
        locks && scheduler.chance(80),
        documents -> {
          List<Long> found = recording.read(row, documents.get(0));
          if (scheduler.chance(65)) {
            transaction.write(row, recording.append(row, found), next);
          } else if (scheduler.chance(15)) {
            transaction.writeAndUndo(row, withElement(found, ++elements), next);
          } else {
            next.run();
          }
        });
  }

  /** Reads some lists in a transaction without writes. */
  void read() {
    read(clients.someOf(present, (int) scheduler.between(2, 6)));
  }

  private void read(List<Row> chosen) {
    begin((transaction, recording) -> read(transaction, recording, chosen));
  }

  private void read(ClientTransaction transaction, Recording recording, List<Row> left) {
    if (left.isEmpty()) {
      transaction.commit();
      return;
    }
    int count = scheduler.chance(50) ? 1 : (int) scheduler.between(1, left.size());
    transaction.get(
        left.subList(0, count),
        /* lock= */ false,
        documents -> {
          IntStream.range(0, count).forEach(i -> recording.read(left.get(i), documents.get(i)));
          read(transaction, recording, left.subList(count, left.size()));
        });
  }

  /** Reads all lists with a scan, and may append to one. */
  void scan() {
    begin(
        (transaction, recording) ->
            transaction.scan(
                TABLE,
                ScanRange.ALL,
                found -> {
                  for (Row row : List.copyOf(rows)) {
                    recording.read(row, TransactionClients.documentOf(row, found));
                  }
                  List<Row> written = clients.someOf(present, scheduler.chance(30) ? 1 : 0);
                  access(transaction, recording, written, /* locks= */ false, transaction::commit);
                }));
  }

  private void begin(BiConsumer<ClientTransaction, Recording> statements) {
    clients.begin(
        (transaction, id) -> {
          Recording recording = new Recording(id);
          transaction.onEnd(ending -> recording.end(ending, transaction.hasLocked()));
          statements.accept(transaction, recording);
        });
  }

  /** Gets these rows strongly, one after another. */
  private void watch(List<Row> watched, int times) {
    if (times > 0) {
      get(watched.get(times % watched.size()), answer -> watch(watched, times - 1));
    }
  }

  /** Appends with a strong get and a conditional put. */
  void appendPlainly() {
    Row row = scheduler.oneOf(present);
    get(row, answer -> put(row, answer));
  }

  private void get(Row row, Consumer<ReadAnswer> next) {
    Recording recording = new Recording(clients.nextId());
    plain.<ReadAnswer>send(
        clients.anyDirectory(),
        row,
        (gateway, header) ->
            gateway.read(
                new ReadRequest(header, TABLE, new KeyForm.Typed(row.key()), Consistency.STRONG),
                plain.deadline()),
        ReadAnswer::header,
        (read, answer) -> {
          recording.read(row, read.document());
          recording.end(ClientTransaction.Ending.ACKNOWLEDGED, /* readsNewest= */ true);
          clients.after(scheduler.between(1, 15), () -> next.accept(read));
        },
        outcome -> {});
  }

  private void put(Row row, ReadAnswer read) {
    Recording recording = new Recording(clients.nextId());
    RowWrite write =
        new RowWrite(
            new KeyForm.Typed(row.key()),
            recording.append(row, recording.read(row, read.document())),
            Condition.on(read.document().flatMap(any -> read.header().version())));
    plain.<WriteAnswer>send(
        clients.anyDirectory(),
        row,
        (gateway, header) ->
            gateway.write(new WriteRequest(header, TABLE, List.of(write)), plain.deadline()),
        WriteAnswer::header,
        (written, answer) -> scheduler.count("plain appends"),
        outcome -> recording.end(ClientTransaction.Ending.of(outcome), /* readsNewest= */ true));
  }

  static List<Long> elements(Optional<Document> document) {
    return document.map(list -> list.getList("elements", Long.class)).orElse(List.of());
  }

  private static Document withElement(List<Long> elements, long next) {
    return Document.of(
        Map.of("elements", Stream.concat(elements.stream(), Stream.of(next)).toList()));
  }

  List<Row> rows() {
    return rows;
  }

  /** The lists that are not full. */
  List<Row> presentRows() {
    return present;
  }

  List<ListTransaction> history() {
    return history;
  }
}
