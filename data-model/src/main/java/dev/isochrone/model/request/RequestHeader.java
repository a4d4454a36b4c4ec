package dev.isochrone.model.request;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/**
 * The header of a request.
 *
 * <p>The caller finds a row's home in its own copy of the directory, which can be outdated. So the
 * request names the versions that the caller has used, and the node compares them with its own.
 *
 * @param id its name has 1 to 64 characters of A-Z, a-z, 0-9, hyphen and underscore
 * @param callerRegion the caller's region, if the caller named it
 * @param noForward whether the node must refuse the request instead of forwarding it
 * @param routedBy the rule version and home epoch by which the caller determined the row's home;
 *     empty if the caller did not determine it
 * @param session only for writes: identifies the write, so that repeating it has no further effect
 * @param sessionToken what the caller's session has seen
 */
public record RequestHeader(
    RequestId id,
    Optional<Region> callerRegion,
    boolean noForward,
    Optional<RoutedBy> routedBy,
    Optional<SessionSequence> session,
    Optional<SessionToken> sessionToken) {

  private static final int ID_CHARACTERS_MAX = 64;

  /**
   * The version of the home rule and the home epoch by which the caller determined the row's home.
   *
   * @param tableId the id of the table that the caller found under the request's table name; 0:
   *     unknown
   * @param repeatsUnknown whether an earlier attempt of this write has an unknown outcome. If the
   *     row has moved since, its former home says whether that attempt took effect
   * @param followsMoves whether the caller's directory shows it every move. The directory of a
   *     client of the first release doesn't, so such a caller keeps an old epoch for rows that have
   *     moved and are back at their home
   * @param schemaVersion the version of the table's definition by which the caller will decode the
   *     row; 0: any
   */
  public record RoutedBy(
      int tableId,
      int ruleVersion,
      int homeEpoch,
      boolean repeatsUnknown,
      boolean followsMoves,
      int schemaVersion) {
    /** Creates the routing of a caller that needs no definition. */
    public RoutedBy(
        int tableId, int ruleVersion, int homeEpoch, boolean repeatsUnknown, boolean followsMoves) {
      this(tableId, ruleVersion, homeEpoch, repeatsUnknown, followsMoves, 0);
    }

    /** Creates the routing of a first attempt. */
    public RoutedBy(int tableId, int ruleVersion, int homeEpoch) {
      this(tableId, ruleVersion, homeEpoch, /* repeatsUnknown= */ false, /* followsMoves= */ false);
    }

    /** The same routing after an attempt with an unknown outcome. */
    public RoutedBy repeatingUnknown() {
      return new RoutedBy(
          tableId, ruleVersion, homeEpoch, /* repeatsUnknown= */ true, followsMoves, schemaVersion);
    }

    public RoutedBy withSchemaVersion(int version) {
      return new RoutedBy(tableId, ruleVersion, homeEpoch, repeatsUnknown, followsMoves, version);
    }

    /** The same routing by a caller that sees every move. */
    public RoutedBy followingMoves() {
      return new RoutedBy(
          tableId, ruleVersion, homeEpoch, repeatsUnknown, /* followsMoves= */ true, schemaVersion);
    }
  }

  public RequestHeader {
    if (!isRequestId(id.name())) {
      throw new IllegalArgumentException("not a request id");
    }
  }

  /** A header without a session. */
  public RequestHeader(
      String requestId,
      Optional<Region> callerRegion,
      boolean noForward,
      Optional<RoutedBy> routedBy) {
    this(
        RequestId.of(requestId),
        callerRegion,
        noForward,
        routedBy,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Whether the caller's routing is valid for a row with this rule version and epoch. Normally both
   * must be equal. An older epoch is accepted from a caller that can't see all moves, but only if
   * it forbids forwarding. Otherwise the request could be forwarded to a home that the caller did
   * not choose.
   */
  public boolean isRoutedFor(int ruleVersion, int homeEpoch) {
    if (routedBy.isEmpty()) {
      return true;
    }
    RoutedBy by = routedBy.get();
    boolean mayMissMove = !by.followsMoves() && noForward && homeEpoch >= HomeVersions.FIRST;
    // The rule's version need not match after a relocation, which raises it several times. If the
    // relocation has moved the row, the epoch shows that.
    boolean isRelocated = HomeVersions.isOfRelocation(Math.max(ruleVersion, by.ruleVersion()));
    return (by.ruleVersion() == ruleVersion || isRelocated)
        && (by.homeEpoch() == homeEpoch || (mayMissMove && by.homeEpoch() < homeEpoch));
  }

  /** The request id as text, as it appears in logs. */
  public String requestId() {
    return id.text();
  }

  /**
   * Whether this is a valid request id. Called for every request, so it uses no pattern and
   * allocates nothing.
   */
  public static boolean isRequestId(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
      if (!letter && !(c >= '0' && c <= '9') && c != '-' && c != '_') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= ID_CHARACTERS_MAX;
  }

  /** A copy that does not allow forwarding. */
  public RequestHeader withoutForwarding() {
    return new RequestHeader(id, callerRegion, true, routedBy, session, sessionToken);
  }

  /**
   * A copy that nodes refuse if they know a newer definition of the table, or a successor: the new
   * table by which a truncation, load or rewrite has replaced it.
   */
  public RequestHeader expecting(TableSpec table) {
    return withRouting(
        new RoutedBy(table.id(), table.versions().rule(), 0)
            .withSchemaVersion(table.versions().schema()));
  }

  public RequestHeader withRouting(RoutedBy by) {
    return new RequestHeader(id, callerRegion, noForward, Optional.of(by), session, sessionToken);
  }

  /** A copy for a write that takes effect only once. */
  public RequestHeader withSession(SessionSequence sequence) {
    return new RequestHeader(
        id, callerRegion, noForward, routedBy, Optional.of(sequence), sessionToken);
  }

  /** A copy with a session token. */
  public RequestHeader withSessionToken(SessionToken token) {
    return new RequestHeader(id, callerRegion, noForward, routedBy, session, Optional.of(token));
  }
}
