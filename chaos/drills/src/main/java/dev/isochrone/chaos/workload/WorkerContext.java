package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * One worker of a drill: a simulated client that sends one operation after another. It has the
 * worker's number, region and random generator, and records each operation in the history that the
 * checkers read. Not thread-safe.
 */
final class WorkerContext {
  /** The worker's number, which the history calls its process. */
  private final int process;

  private final RecordingExecutor executor;
  private final RandomGenerator random;
  private Region region;

  /** The name of its session in the history; empty until the first {@code moveTo}. */
  private String session = "";

  private int values;

  WorkerContext(int process, Region region, long seed, RecordingExecutor executor) {
    this.process = process;
    this.region = region;
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed + process);
    this.executor = executor;
  }

  Region region() {
    return region;
  }

  /**
   * Moves the worker to another region. From now on its operations belong to one session of the
   * product.
   */
  void moveTo(Region next) {
    region = next;
    session = "session-" + process;
  }

  /** Returns a random number from 0 to {@code bound - 1}. */
  int pick(int bound) {
    return random.nextInt(bound);
  }

  String pick(HotKeys keys) {
    return keys.pick(random);
  }

  /** Returns a value that was never written before. */
  String newValue() {
    return process + "-" + values++;
  }

  /** Executes and records a read. Returns empty if there was no answer. */
  Optional<ReadAnswer> read(
      String key, Action.Read action, RecordingExecutor.Request<ReadAnswer> request) {
    return executor.read(client(), key, action, request);
  }

  /** Executes and records a write. Returns empty if it was refused or its outcome is unknown. */
  Optional<WriteAnswer> write(
      String key, Action action, RecordingExecutor.Request<WriteAnswer> request) {
    return executor.write(client(), key, action, request);
  }

  /** Executes a transaction, and records it as this one write. */
  void commit(String key, Action action, RecordingExecutor.Commit commit) {
    executor.commit(client(), key, action, commit);
  }

  /** Sends a document. */
  interface Put {
    WriteAnswer send(Document document) throws RefusedException;
  }

  /** Executes and records a blind write of a new value. */
  void put(String key, Put request) {
    String value = newValue();
    write(key, new Action.Write(value), () -> request.send(AnswerConverter.document(value)));
  }

  private Client client() {
    return new Client(process, session, region.name());
  }
}
