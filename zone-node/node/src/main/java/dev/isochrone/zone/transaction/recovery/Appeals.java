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

/**
 * Lets the global directory decide transactions that are in doubt. Thread-safe; never blocks.
 *
 * <p>A commit over regions is decided by two participants in different regions, its primary and its
 * deputy. If one of them is silent or lost, a partition <b>appeals</b>: it proposes an outcome, and
 * the directory records the first proposal as the <b>ruling</b>. Before each proposal, the primary
 * or deputy logs a <b>promise</b>, which keeps a deputy from committing afterwards. When the
 * transaction has ended, {@code drop} lets the directory forget the ruling.
 */
public final class Appeals {
  private static final int ATTEMPTS_MAX = 3;

  /**
   * A reason to ask the directory.
   *
   * @param wanted the outcome to propose: a commit with its time, or an abort
   * @param homeVersion the directory records nothing if it was restored since this version, because
   *     it may then have forgotten an earlier ruling
   * @param promise logs the promise; returns the outcome if that is known without a ruling
   */
  record Appeal(
      TransactionId id, Ruling wanted, int homeVersion, Supplier<Step<Optional<Reply>>> promise) {}

  private final TransactionEnvironment environment;

  /**
   * How many rulings the directory has dropped, as of its last answer. An outdated number only
   * costs another attempt.
   */
  private volatile long drops;

  public Appeals(TransactionEnvironment environment) {
    this.environment = environment;
  }

  /** Returns the verdict, which can differ from the wanted one. */
  Step<Reply> run(Appeal appeal) {
    return run(appeal, ATTEMPTS_MAX);
  }

  /**
   * Logs the promise, and then proposes.
   *
   * <p>A proposal can be delayed. Meanwhile another appeal gets a ruling, the transaction ends, and
   * the directory drops that ruling. The delayed proposal would then look like the first one, and
   * become a second, different ruling. To prevent that, the proposal carries the number of drops,
   * and the directory ignores it if that number has changed.
   *
   * <p>The number is read before the promise is logged, so any drop after the promise outdates the
   * proposal. If the promise shows that the outcome is known already, nothing is proposed.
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
    // Without a ruling, the directory has ignored the proposal, for example because its number of
    // drops was outdated.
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
