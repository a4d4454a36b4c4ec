package dev.isochrone.client;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The position of a scan or list that reads the residency domains of a table one after another, in
 * the order of their names. The caller gets it as a token with each page, and passes it back for
 * the next one. A <b>residency domain</b> is a set of regions that some rows must not leave, so no
 * node has the rows of all domains.
 *
 * @param ruleVersion the version of the table's home rule when the first page was read. It rises
 *     during a <b>relocation</b>, which changes the regions that store the table
 * @param inner a node's token within that domain; empty at its beginning
 */
record DomainToken(DomainName domain, int ruleVersion, Bytes inner) {
  private static final int FORMAT = 0x40;

  /** Decodes a token; an empty one stands for the beginning of the first domain. */
  static DomainToken decode(Bytes token, SortedSet<DomainName> domains, int ruleVersion)
      throws RefusedException {
    if (token.isEmpty()) {
      return new DomainToken(domains.first(), ruleVersion, Bytes.EMPTY);
    }
    try {
      ByteReader in = new ByteReader(token);
      in.checkFormat(FORMAT, "token");
      DomainToken decoded =
          new DomainToken(
              new DomainName(in.string()), in.nonNegativeInt("rule version"), in.rest());
      decoded.requireUnchanged(ruleVersion);
      if (domains.contains(decoded.domain)) {
        return decoded;
      }
    } catch (FormatException | IllegalArgumentException e) {
      // Refused below.
    }
    throw Refusal.of(
            RefusalCode.INVALID_REQUEST, "the token belongs to none of the domains " + domains)
        .asException();
  }

  /**
   * Refuses to go on after a stage of a relocation, which may have taken rows to a domain that was
   * read already.
   */
  void requireUnchanged(int present) throws RefusedException {
    if (present != ruleVersion) {
      throw Refusal.later(
              RefusalCode.STALE,
              "a relocation has changed the domains of rows meanwhile; read the table again from its beginning",
              Duration.ZERO)
          .asException();
    }
  }

  /**
   * The token that follows a page of this domain, given the node's token; empty after the last
   * domain.
   */
  Bytes after(Bytes next, SortedSet<DomainName> domains) {
    Optional<DomainName> where =
        next.isEmpty() ? domains.tailSet(domain).stream().skip(1).findFirst() : Optional.of(domain);
    return where
        .map(name ->
            new ByteWriter().u8(FORMAT).string(name.name()).u32(ruleVersion).raw(next).toBytes())
        .orElse(Bytes.EMPTY);
  }
}
