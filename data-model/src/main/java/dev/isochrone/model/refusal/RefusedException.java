package dev.isochrone.model.refusal;

import java.util.Optional;

/**
 * A refusal as an exception.
 *
 * <p>Its message has the code, the reason, the next step and the request's id. It may be logged: it
 * can name tables and fields, but contains no key or value.
 */
public final class RefusedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Refusal refusal;

  /** The id of the refused request; empty if it has none. */
  private final String requestId;

  /** Creates an exception for a request without an id. */
  public RefusedException(Refusal refusal) {
    this(refusal, /* requestId= */ "");
  }

  /**
   * Creates an exception for a request with an id.
   *
   * @param requestId the id under which servers log the request; empty if it has none
   */
  public RefusedException(Refusal refusal, String requestId) {
    // With a stack trace: without one, "java Program.java" fails and prints no reason.
    super(describe(refusal, requestId));
    this.refusal = refusal;
    this.requestId = requestId;
  }

  private static String describe(Refusal refusal, String requestId) {
    RefusalCode code = refusal.code();
    // In all releases, the message of NO_HOME quotes the key component that has no home.
    String reason = code == RefusalCode.NO_HOME ? code.meaning() : refusal.message();
    String sentence = reason.endsWith(".") ? reason : reason + ".";
    String request = requestId.isEmpty() ? "" : " (request " + requestId + ")";
    return code + ": " + sentence + " " + code.nextStep() + request;
  }

  /** The id under which servers log the request; empty if it has none. */
  public Optional<String> requestId() {
    return requestId.isEmpty() ? Optional.empty() : Optional.of(requestId);
  }

  /** The refusal, with its message for the caller. */
  public Refusal refusal() {
    return refusal;
  }

  /** The row that a failed condition was checked against; empty for all other refusals. */
  public Optional<Refusal.CurrentRow> current() {
    return refusal.current();
  }
}
