package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.HomeVersions;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/**
 * What a session has written and read, in all tables: for each origin, the time of the newest
 * version. A replica that has all changes of an origin up to that time has everything the session
 * has seen from it.
 *
 * <p>The method is described by Terry et al., "Session Guarantees for Weakly Consistent Replicated
 * Data" (1994).
 *
 * @param cluster the cluster of the session; the token is invalid in any other cluster
 * @param seen for each origin, the time of the newest version that the session has seen
 */
public record SessionToken(ClusterId cluster, CausalContext seen) {
  /** Maximum size of a token. It has room for far more origins than can exist. */
  public static final int BYTES_MAX = 1 << 14;

  /**
   * No region has this origin. Its entry in {@code seen} holds the greatest home epoch in place of
   * a time. So even clients that know nothing of moves keep the greatest epoch when they join
   * tokens.
   */
  private static final Origin OF_HOME_EPOCH = new Origin(Integer.MAX_VALUE);

  private static final int FORMAT = 1;
  private static final int CLUSTER_BYTES = 16;

  /** The token of a session that has seen nothing. */
  public static SessionToken empty(ClusterId cluster) {
    return new SessionToken(cluster, CausalContext.EMPTY);
  }

  /** The token after the session has read or written this version. */
  public SessionToken with(Version version) {
    CausalContext next = seen.with(version.stamp());
    return new SessionToken(
        cluster,
        version.homeEpoch() < HomeVersions.FIRST
            ? next
            : next.with(new Stamp(new HlcTimestamp(version.homeEpoch()), OF_HOME_EPOCH)));
  }

  /** The token after the session got this answer. */
  public SessionToken after(WriteAnswer answer) {
    return answer.header().version().map(this::with).orElse(this);
  }

  /** The token after the session got this answer, with all its siblings. */
  public SessionToken after(ReadAnswer answer) {
    SessionToken token = answer.header().version().map(this::with).orElse(this);
    for (Sibling sibling : answer.siblings()) {
      token = token.with(sibling.version());
    }
    return token;
  }

  /**
   * The greatest home epoch that the session has seen of a moved row; 0 if it has seen none. A node
   * with an older home version may not know who wrote the session's rows.
   */
  public long homeEpoch() {
    return seen.upTo().getOrDefault(OF_HOME_EPOCH, HlcTimestamp.MIN).packed();
  }

  /**
   * Combines what two tokens have seen.
   *
   * @throws IllegalArgumentException if the tokens belong to different clusters
   */
  public SessionToken join(SessionToken sessionToken) {
    if (!cluster.equals(sessionToken.cluster)) {
      throw new IllegalArgumentException("the session tokens belong to different clusters");
    }
    return new SessionToken(cluster, seen.join(sessionToken.seen));
  }

  /** The encoded token, as requests contain it. */
  public Bytes bytes() {
    ByteWriter out = new ByteWriter(64);
    out.u8(FORMAT).raw(Bytes.wrap(HexFormat.of().parseHex(cluster.hex())));
    RecordCodec.context(out, seen);
    return out.checksum().toBytes();
  }

  /** Decodes a token and verifies its checksum. */
  public static SessionToken read(Bytes bytes) throws FormatException {
    if (bytes.length() > BYTES_MAX) {
      throw FormatException.malformed(
          "the session token has " + bytes.length() + " bytes, more than " + BYTES_MAX);
    }
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(FORMAT, "session token");
    if (!ChecksummedFormat.isIntact(bytes)) {
      throw new FormatException(Problem.CHECKSUM, "session token");
    }
    ClusterId cluster = new ClusterId(in.raw(CLUSTER_BYTES).toHex());
    CausalContext causalContext = RecordCodec.context(in);
    int unused = in.u32(); // the checksum, verified above
    in.checkEnd("session token");
    return new SessionToken(cluster, causalContext);
  }

  /** The token as text: URL-safe base64 without padding. */
  public String text() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes().shared());
  }

  /** Parses a token from its text; {@code INVALID_REQUEST} if the text is invalid or incomplete. */
  public static Outcome<SessionToken> parse(String text) {
    try {
      return Outcome.done(read(Bytes.wrap(Base64.getUrlDecoder().decode(text))));
    } catch (IllegalArgumentException | FormatException e) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the session token is invalid: pass the whole token as it was printed, or begin"
                  + " another session"));
    }
  }

  /** Why the token is invalid in this cluster; empty if it is valid. */
  public Optional<Refusal> checkCluster(ClusterId clusterId) {
    return cluster.equals(clusterId)
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "the session token belongs to another cluster: begin another session"));
  }

  /**
   * The token of a session that has not read or written anything.
   *
   * @deprecated use {@link #empty}
   */
  @Deprecated
  public static SessionToken nothingOf(ClusterId cluster) {
    return empty(cluster);
  }

  /**
   * Returns a refusal if the token belongs to another cluster.
   *
   * @deprecated use {@link #checkCluster}
   */
  @Deprecated
  public Optional<Refusal> foreignTo(ClusterId clusterId) {
    return checkCluster(clusterId);
  }
}
