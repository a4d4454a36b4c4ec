package dev.isochrone.model.refusal;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import java.time.Duration;
import java.util.Optional;

/**
 * Why a request was refused, and what the caller can do. Most components apply only to the kind or
 * code that their description begins with.
 *
 * @param message one sentence for a person. It contains only what the caller sent or may read, and
 *     reaches logs through {@link RefusedException}: only {@code NO_HOME} may quote a key or value.
 *     Longer messages are cut to {@value #MESSAGE_CHARACTERS_MAX} characters.
 * @param region ELSEWHERE: the region to send the request to
 * @param homeEpoch the epoch under which {@code region} is the row's home; 0 if it does not apply
 * @param retryAfter LATER: the delay after which a retry makes sense; zero for an immediate retry.
 *     READ_AGAIN: zero for a conflict between transactions. A delay says that the transaction has
 *     failed by an outage instead: it has lacked a leader or standby
 * @param endpoint ELSEWHERE: the server to send the request to, if it is known
 * @param current CONDITION_FAILED: the current row, for callers that may read it
 */
public record Refusal(
    RefusalCode code,
    String message,
    Optional<Region> region,
    int homeEpoch,
    Duration retryAfter,
    Optional<Endpoint> endpoint,
    Optional<CurrentRow> current) {

  /**
   * The row that a failed condition was checked against.
   *
   * @param version empty if the row was never written
   * @param document empty if the row does not exist
   */
  public record CurrentRow(Optional<Version> version, Optional<Document> document) {}

  /**
   * Maximum length of a message. Refusals are sent twice in gRPC headers, which peers limit to 8
   * KiB.
   */
  public static final int MESSAGE_CHARACTERS_MAX = 500;

  public static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(1);

  public Refusal {
    message = truncate(message);
    if (homeEpoch < 0 || retryAfter.isNegative() || retryAfter.compareTo(RETRY_AFTER_MAX) > 0) {
      throw new IllegalArgumentException("home epoch " + homeEpoch + ", retry after " + retryAfter);
    }
  }

  /** A refusal without a current row. */
  public Refusal(
      RefusalCode code,
      String message,
      Optional<Region> region,
      int homeEpoch,
      Duration retryAfter,
      Optional<Endpoint> endpoint) {
    this(code, message, region, homeEpoch, retryAfter, endpoint, Optional.empty());
  }

  /** A copy that also contains the row that the failed condition was checked against. */
  public Refusal withCurrentRow(CurrentRow row) {
    return new Refusal(code, message, region, homeEpoch, retryAfter, endpoint, Optional.of(row));
  }

  /** A refusal without a region, endpoint or delay. */
  public static Refusal of(RefusalCode code, String message) {
    return new Refusal(code, message, Optional.empty(), 0, Duration.ZERO, Optional.empty());
  }

  /** A refusal of kind LATER with a retry delay. */
  public static Refusal later(RefusalCode code, String message, Duration retryAfter) {
    return new Refusal(code, message, Optional.empty(), 0, retryAfter, Optional.empty());
  }

  /**
   * The writer's causal context is newer than this region's clock. The refusal tells the writer to
   * retry once the clock has passed the context.
   *
   * @param clock the region's current time
   * @param latestSeen the latest time in the writer's context; not below {@code clock}
   */
  public static Refusal clockBehind(HlcTimestamp clock, HlcTimestamp latestSeen) {
    // One millisecond more, because the clock must be past the last tick of that millisecond.
    long millis = Math.max(0, latestSeen.millis() - clock.millis()) + 1;
    return later(
        RefusalCode.CLOCK_BEHIND,
        "the causal context is newer than this region's clock, which will reach it in "
            + millis
            + " ms",
        Duration.ofMillis(Math.min(millis, RETRY_AFTER_MAX.toMillis())));
  }

  /** The partition's leader in this region is another node, or unknown. */
  public static Refusal notLeader(Region region, Optional<Endpoint> leader) {
    return leader.isPresent()
        ? new Refusal(
            RefusalCode.NOT_LEADER,
            "the leader is " + leader.get().node(),
            Optional.of(region),
            0,
            Duration.ZERO,
            leader)
        : later(
            RefusalCode.NO_LEADER,
            "region "
                + region
                + " has no known leader for the partition; an election takes one to two seconds",
            Duration.ofMillis(200));
  }

  /**
   * This node has no replica of the partition. Any replica can serve the request, for example the
   * given one.
   */
  public static Refusal heldBy(Region region, Endpoint holder) {
    return new Refusal(
        RefusalCode.NOT_LEADER,
        "this node has no replica of the partition; " + holder.node() + " has one",
        Optional.of(region),
        0,
        Duration.ZERO,
        Optional.of(holder));
  }

  /** The row's home is another region, and the request does not allow forwarding. */
  public static Refusal notHome(Region home, int homeEpoch) {
    return new Refusal(
        RefusalCode.NOT_HOME,
        "the row's home region is " + home,
        Optional.of(home),
        homeEpoch,
        Duration.ZERO,
        Optional.empty());
  }

  /**
   * The row's home is another region, and its bytes must not pass through this one.
   *
   * @param reason says why
   * @param holder a node of the home region, which can serve the request
   */
  public static Refusal notHome(Region home, int homeEpoch, String reason, Endpoint holder) {
    return new Refusal(
        RefusalCode.NOT_HOME,
        reason + "; send the request to " + holder.node() + " in " + home + ": " + holder.address(),
        Optional.of(home),
        homeEpoch,
        Duration.ZERO,
        Optional.of(holder));
  }

  /** The region's copy is staler than the request allows; the home region can serve the read. */
  public static Refusal notCaughtUp(Region copy, Region home, int homeEpoch) {
    return new Refusal(
        RefusalCode.NOT_CAUGHT_UP,
        "the copy in " + copy + " is too stale for this read; send it to the home region " + home,
        Optional.of(home),
        homeEpoch,
        Duration.ZERO,
        Optional.empty());
  }

  /** What the caller can do. */
  public RefusalKind kind() {
    return code.kind();
  }

  /** This refusal as an exception. */
  public RefusedException asException() {
    return new RefusedException(this);
  }

  /** This refusal as an exception that also contains the request id. */
  public RefusedException asExceptionOf(String requestId) {
    return new RefusedException(this, requestId);
  }

  private static String truncate(String message) {
    if (message.length() <= MESSAGE_CHARACTERS_MAX) {
      return message;
    }
    int end = MESSAGE_CHARACTERS_MAX - 3;
    if (Character.isHighSurrogate(message.charAt(end - 1))) {
      end--; // Don't split a surrogate pair.
    }
    return message.substring(0, end) + "...";
  }

  /** Returns only the code: the message may contain user data, and this text may reach a log. */
  @Override
  public String toString() {
    return code.toString();
  }

  /**
   * Returns a copy that contains the current row.
   *
   * @deprecated use {@link #withCurrentRow}
   */
  @Deprecated
  public Refusal showing(CurrentRow row) {
    return withCurrentRow(row);
  }
}
