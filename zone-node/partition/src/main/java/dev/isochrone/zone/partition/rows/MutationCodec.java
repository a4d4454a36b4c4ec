package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import java.util.List;
import java.util.Optional;

/**
 * Encodes mutations for log entries. A mutation writes or erases one row, or only checks a row that
 * a transaction has read. The bytes are, in order: the kind ({@code PUT} to {@code KEY_CHECK}), the
 * flags, the condition, the versions by which the mutation was routed and written, the key, an
 * optional causal context, and the document of a put.
 *
 * <p>Checks and erasures need format level 3. {@code KEY_CHECK}, {@code CHANGES_KEY} and {@code
 * PRESENT} need level 4.
 */
public final class MutationCodec {
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int CHECK = 3;
  private static final int ERASE = 4;
  private static final int PRESENCE_CHECK = 5;
  private static final int KEY_CHECK = 6;
  // The bits of the flags.
  private static final int CONTEXT_GIVEN = 1;
  private static final int HAS_HOME_VERSION = 2;
  private static final int CHANGES_KEY = 4;
  // The kinds of condition that the row must meet.
  private static final int NONE = 0;
  private static final int ABSENT = 1;
  private static final int IS_VERSION = 2;
  private static final int PRESENT = 3;

  private MutationCodec() {}

  public static ByteWriter write(ByteWriter out, List<Mutation> mutations) {
    out.varint(mutations.size());
    for (Mutation mutation : mutations) {
      ByteWriter head = head(mutation);
      Bytes document = mutation.document().orElse(Bytes.EMPTY);
      out.varint(head.size() + document.length()).raw(head).raw(document);
    }
    return out;
  }

  public static List<Mutation> read(ByteReader in) throws FormatException {
    return in.list(2, each -> decode(each.slice(each.count(1))));
  }

  static int kind(Mutation mutation) {
    return switch (mutation.effect()) {
      case WRITE, KEY_CHANGE -> mutation.document().isPresent() ? PUT : DELETE;
      case CHECK -> CHECK;
      case PRESENCE_CHECK -> PRESENCE_CHECK;
      case KEY_CHECK -> KEY_CHECK;
      case ERASURE -> ERASE;
    };
  }

  private static Mutation.Effect effect(int kind, int flags) {
    return switch (kind) {
      case CHECK -> Mutation.Effect.CHECK;
      case PRESENCE_CHECK -> Mutation.Effect.PRESENCE_CHECK;
      case KEY_CHECK -> Mutation.Effect.KEY_CHECK;
      case ERASE -> Mutation.Effect.ERASURE;
      default -> (flags & CHANGES_KEY) == 0 ? Mutation.Effect.WRITE : Mutation.Effect.KEY_CHANGE;
    };
  }

  /** All that precedes the document. */
  private static ByteWriter head(Mutation mutation) {
    ByteWriter out = new ByteWriter();
    out.u8(kind(mutation));
    int homeVersion = mutation.routedBy().homeVersion();
    out.u8(
        (mutation.context().isPresent() ? CONTEXT_GIVEN : 0)
            | (homeVersion > 0 ? HAS_HOME_VERSION : 0)
            | (mutation.effect() == Mutation.Effect.KEY_CHANGE ? CHANGES_KEY : 0));
    condition(out, mutation.condition());
    out.u32(mutation.routedBy().ruleVersion()).u32(mutation.routedBy().homeEpoch());
    if (homeVersion > 0) {
      out.u32(homeVersion);
    }
    out.u32(mutation.writtenBy().schemaVersion()).u32(mutation.writtenBy().policyVersion());
    out.bytes(mutation.key().bytes());
    mutation.context().ifPresent(context -> RecordCodec.context(out, context));
    return out;
  }

  static Mutation decode(ByteReader in) throws FormatException {
    int kind = in.u8();
    int flags = in.u8();
    if (kind < PUT
        || kind > KEY_CHECK
        || (flags & ~(CONTEXT_GIVEN | HAS_HOME_VERSION | CHANGES_KEY)) != 0) {
      throw new FormatException(
          Problem.NEWER_FORMAT, "mutation of kind " + kind + ", flags " + flags);
    }
    Condition condition = condition(in);
    Mutation.RoutedBy routedBy =
        new Mutation.RoutedBy(
            in.nonNegativeInt("rule version"),
            in.nonNegativeInt("home epoch"),
            (flags & HAS_HOME_VERSION) == 0 ? 0 : in.nonNegativeInt("home version"));
    RowVersion.WrittenBy writtenBy =
        new RowVersion.WrittenBy(
            in.nonNegativeInt("schema version"), in.nonNegativeInt("policy version"));
    StoredKey key = StoredKey.decode(in.bytes());
    Optional<CausalContext> context =
        (flags & CONTEXT_GIVEN) != 0 ? Optional.of(RecordCodec.context(in)) : Optional.empty();
    if (kind != PUT) {
      in.checkEnd("delete or check");
    } else if (in.remaining() == 0) {
      throw FormatException.malformed("put without a document");
    }
    Optional<Bytes> document = kind == PUT ? Optional.of(in.rest()) : Optional.empty();
    return new Mutation(
        key, document, condition, routedBy, writtenBy, context, effect(kind, flags));
  }

  static void condition(ByteWriter out, Condition condition) {
    if (condition instanceof Condition.IsVersion is) {
      out.u8(IS_VERSION).u32(is.version().homeEpoch()).stamp(is.version().stamp());
    } else if (condition == Condition.Present.PRESENT) {
      out.u8(PRESENT);
    } else {
      out.u8(condition == Condition.Absent.ABSENT ? ABSENT : NONE);
    }
  }

  private static Condition condition(ByteReader in) throws FormatException {
    int kind = in.u8();
    return switch (kind) {
      case NONE -> Condition.None.NONE;
      case ABSENT -> Condition.Absent.ABSENT;
      case PRESENT -> Condition.Present.PRESENT;
      case IS_VERSION ->
          new Condition.IsVersion(new Version(in.nonNegativeInt("home epoch"), in.stamp()));
      default -> throw new FormatException(Problem.NEWER_FORMAT, "condition " + kind);
    };
  }
}
