package dev.isochrone.zone.transaction.recovery;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.util.Optional;
import java.util.function.Supplier;

/** Gets the rulings of the global directory for one node. Thread-safe; never blocks. */
public final class Appeals {
  private static final int ATTEMPTS_MAX = 3;

  /**
   * A reason to ask the directory.
   *
   * @param homeVersion see {@link Ruling.Proposal}
   * @param promise logs the promise; returns the verdict if that is known without a ruling
   */
  record Appeal(
      TransactionId id, Ruling wanted, int homeVersion, Supplier<Step<Optional<Reply>>> promise) {}

  private final TransactionEnvironment environment;

  /** From the directory's last answer. An outdated number only costs another attempt. */
  private volatile long drops;

  public Appeals(TransactionEnvironment environment) {
    this.environment = environment;
  }

  /** Returns the verdict, which can differ from the wanted one. */
  Step<Reply> run(Appeal appeal) {
    return run(appeal, ATTEMPTS_MAX);
  }

  /**
   * A proposal can arrive after the transaction has ended, and its ruling is dropped. The directory
   * ignores it then, because its number of drops is from before the promise.
   */
  private Step<Reply> run(Appeal appeal, int attemptsLeft) {
    var proposal = new Ruling.Proposal(appeal.id(), appeal.wanted(), drops, appeal.homeVersion());
    return appeal
        .promise()
        .get()
        .then(known ->
            known.isPresent()
                ? Step.done(known.get())
                : new Step<>(environment.proposeRuling(proposal))
                    .mapRefusal(Appeals::explain)
                    .then(answer -> onAnswer(appeal, answer, attemptsLeft - 1)));
  }

  private Step<Reply> onAnswer(Appeal appeal, Ruling.Answer answer, int attemptsLeft) {
    drops = answer.drops();
    if (answer.ruling().isEmpty()) {
      return attemptsLeft == 0 ? Step.refused(Refusals.OTHER_DIRECTORY) : run(appeal, attemptsLeft);
    }
    Ruling ruling = answer.ruling().get();
    return Step.done(ruling.isCommit() ? new Reply.Done(ruling.time()) : new Reply.Aborted());
  }

  Step<?> drop(TransactionId id) {
    return new Step<>(environment.dropRuling(id)).mapRefusal(Appeals::explain);
  }

  /** All calls can be repeated, so none has an unknown outcome. */
  private static Refusal explain(Refusal cause) {
    return Refusal.of(RefusalCode.NOT_READY, "it needs the global directory: " + cause.message());
  }
}
