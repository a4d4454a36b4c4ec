package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encodes an {@code ActiveRule} in logs and stores. A rule is what a partition knows of a table:
 * how its rows are routed, and how concurrent writes are merged.
 *
 * <p>The policy is followed by its parameters, which are always empty. A <b>cleared</b> rule
 * belongs to a dropped table whose rows are gone. Such tables with consecutive ids share one rule,
 * which has the last id, and ends with their number.
 */
public final class RuleCodec {
  private static final int NO_POLICY = 0;

  private RuleCodec() {}

  public static void write(ByteWriter out, ActiveRule rule) {
    out.u32(rule.tableId()).u32(rule.ruleVersion()).u32(rule.homeEpoch());
    out.u8(rule.locality().number()).u8(rule.partitioning().number());
    out.u32(rule.policyVersion());
    out.u8(rule.policy().map(ConflictPolicy::number).orElse(NO_POLICY)).bytes(Bytes.EMPTY);
    if (rule.isCleared()) {
      out.u32(rule.tableCount());
    }
  }

  public static ActiveRule read(ByteReader in) throws FormatException {
    int tableId = in.nonNegativeInt("table id");
    int ruleVersion = in.nonNegativeInt("rule version");
    int homeEpoch = in.nonNegativeInt("home epoch");
    TableLocality locality = locality(in.u8());
    Partitioning partitioning = partitioning(in.u8());
    int policyVersion = in.nonNegativeInt("policy version");
    Optional<ConflictPolicy> policy = policy(in.u8());
    if (!in.bytes().isEmpty()) {
      throw FormatException.malformed("unexpected policy parameters");
    }
    try {
      ActiveRule rule =
          new ActiveRule(
              tableId, ruleVersion, homeEpoch, locality, partitioning, policyVersion, policy);
      return rule.isCleared() ? rule.forTables(tableId, in.nonNegativeInt("tables")) : rule;
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("rule: " + e.getMessage());
    }
  }

  private static Optional<ConflictPolicy> policy(int code) throws FormatException {
    Optional<ConflictPolicy> policy = ConflictPolicy.numbered(code);
    if (policy.isEmpty() && code != NO_POLICY) {
      throw new FormatException(Problem.NEWER_FORMAT, "policy " + code);
    }
    return policy;
  }

  private static TableLocality locality(int code) throws FormatException {
    return Arrays.stream(TableLocality.values())
        .filter(locality -> locality.number() == code)
        .findAny()
        .orElseThrow(() -> new FormatException(Problem.NEWER_FORMAT, "locality " + code));
  }

  private static Partitioning partitioning(int code) throws FormatException {
    return Arrays.stream(Partitioning.values())
        .filter(partitioning -> partitioning.number() == code)
        .findAny()
        .orElseThrow(() -> new FormatException(Problem.NEWER_FORMAT, "partitioning " + code));
  }
}
