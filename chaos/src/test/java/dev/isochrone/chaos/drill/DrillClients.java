package dev.isochrone.chaos.drill;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that insert rows and increment shared counters, one request at a time, until they are
 * stopped. The record of their operations covers all rounds.
 */
final class DrillClients {
  static final List<String> COUNTERS = List.of("counter-0", "counter-1");

  private static final int CLIENTS = 4;

  private final Queue<ClientLog.Write> writes = new ConcurrentLinkedQueue<>();
  private final Queue<ClientLog.Increment> increments = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> exceptions = new ConcurrentLinkedQueue<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  void start(IsochroneClient client) throws RefusedException {
    Table table = client.table("bench");
    stopped = false;
    for (int i = 0; i < CLIENTS; i++) {
      String counter = COUNTERS.get(i % COUNTERS.size());
      Thread thread = new Thread(() -> run(table, counter), "load-" + i);
      thread.setUncaughtExceptionHandler((failedThread, e) -> exceptions.add(e));
      thread.start();
      threads.add(thread);
    }
  }

  /** Lets each client finish its request, and waits for all of them. */
  void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    threads.clear();
  }

  /** Returns the number of acknowledged writes of all rounds. */
  long acknowledged() {
    return acknowledged.get();
  }

  /** Returns unexpected exceptions; empty if there were none. */
  Queue<Throwable> exceptions() {
    return exceptions;
  }

  /** Returns the record of all rounds. The clients must be stopped. */
  ClientLog clientLog() {
    return new ClientLog(List.copyOf(writes), List.copyOf(increments));
  }

  private void run(Table table, String counter) {
    while (!stopped) {
      long number = numbers.incrementAndGet();
      String row = "row-" + number;
      writes.add(new ClientLog.Write(row, number, put(table, row, number, Condition.None.NONE)));
      increment(table, counter);
    }
  }

  private void increment(Table table, String counter) {
    ReadAnswer read;
    try {
      read = table.get(new KeyForm.Text(counter), Consistency.STRONG);
    } catch (RefusedException e) {
      return; // No write was sent.
    }
    long value = read.document().map(DrillClients::number).orElse(0L);
    Condition unchanged =
        read.header()
            .version()
            .<Condition>map(Condition.IsVersion::new)
            .orElse(Condition.Absent.ABSENT);
    increments.add(new ClientLog.Increment(counter, put(table, counter, value + 1, unchanged)));
  }

  private WriteOutcome put(Table table, String row, long value, Condition condition) {
    try {
      var _ =
          table.put(
              new KeyForm.Text(row),
              Document.of(Map.of("number", new Value.Int64(value))),
              condition);
      acknowledged.incrementAndGet();
      return WriteOutcome.ACKNOWLEDGED;
    } catch (RefusedException e) {
      return WriteOutcome.of(e.refusal().kind());
    }
  }

  static long number(Document document) {
    return document.fields().get("number") instanceof Value.Int64 number ? number.value() : -1;
  }
}
