package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Parses the options of sequences and identity columns. */
final class SequenceParser {
  private static final Set<String> OF_IDENTITY =
      Set.of("generated", "increment", "minvalue", "maxvalue", "no", "start", "cycle", "cache");

  private SequenceParser() {}

  static Definition.SequenceOptions options(Tokens in) {
    Definition.SequenceOptions options = options(in, /* allowsSet= */ false);
    if (options.name().isPresent()) {
      throw SqlState.SYNTAX_ERROR.error("invalid sequence option SEQUENCE NAME");
    }
    return options;
  }

  /** Reads {@code ALWAYS} or {@code BY DEFAULT}. */
  static Definition.Generation generation(Tokens in) {
    if (in.accept("always")) {
      return Definition.Generation.ALWAYS;
    }
    in.expect("by", "default");
    return Definition.Generation.BY_DEFAULT;
  }

  /** Reads {@code AS IDENTITY} and its options. */
  static Definition.SequenceOptions identity(Tokens in) {
    in.expect("as", "identity");
    return in.is("(")
        ? in.inParentheses(rest -> options(rest, /* allowsSet= */ false))
        : Definition.SequenceOptions.NONE;
  }

  static boolean changesIdentity(Tokens in) {
    return in.is("restart") || (in.is("set") && OF_IDENTITY.contains(in.peek(1).key()));
  }

  static Alteration setIdentity(Tokens in, String column) {
    Optional<Definition.Generation> generation = Optional.empty();
    List<Definition.SequenceOptions> options = new ArrayList<>();
    while (changesIdentity(in)) {
      if (in.accept("set", "generated")) {
        generation = Optional.of(generation(in));
      } else {
        options.add(options(in, /* allowsSet= */ true));
      }
    }
    return new Alteration.SetIdentity(column, generation, options);
  }

  /**
   * Reads the options of a sequence.
   *
   * @param allowsSet whether {@code SET} may precede each option, as in {@code ALTER COLUMN ... SET
   *     INCREMENT BY 2}
   */
  private static Definition.SequenceOptions options(Tokens in, boolean allowsSet) {
    Optional<TypeName> type = Optional.empty();
    Optional<Long> increment = Optional.empty();
    Optional<OptionalLong> min = Optional.empty();
    Optional<OptionalLong> max = Optional.empty();
    Optional<Long> start = Optional.empty();
    Optional<OptionalLong> restart = Optional.empty();
    Optional<Boolean> isCycle = Optional.empty();
    Optional<Long> cache = Optional.empty();
    Optional<List<String>> ownedBy = Optional.empty();
    Optional<QualifiedName> name = Optional.empty();
    Set<String> seen = new HashSet<>();
    while (!in.isAtEndOfStatement() && !in.is(")") && !in.is(",") && !in.is("set", "generated")) {
      if (allowsSet) {
        in.accept("set");
      }
      boolean isNo =
          (in.peek(1).is("minvalue") || in.peek(1).is("maxvalue") || in.peek(1).is("cycle"))
              && in.accept("no");
      Token word = in.next();
      switch (word.key()) {
        case "as" -> type = Optional.of(TypeParser.type(in));
        case "increment" -> increment = Optional.of(integerAfter(in, "by"));
        case "minvalue" -> min = Optional.of(integerUnless(in, isNo));
        case "maxvalue" -> max = Optional.of(integerUnless(in, isNo));
        case "start" -> start = Optional.of(integerAfter(in, "with"));
        case "restart" -> {
          boolean isBare = !in.accept("with") && !in.is(Kind.INTEGER) && !in.is(Kind.OPERATOR);
          restart = Optional.of(integerUnless(in, isBare));
        }
        case "cycle" -> isCycle = Optional.of(!isNo);
        case "cache" -> {
          cache = Optional.of(in.integer());
          if (cache.get() < 1) {
            throw SqlState.INVALID_PARAMETER_VALUE
                .error("CACHE must be greater than zero")
                .at(word.at());
          }
        }
        case "owned" -> {
          in.expect("by");
          ownedBy = Optional.of(in.accept("none") ? List.of() : in.dotted(in.name()));
        }
        case "sequence" -> {
          in.expect("name");
          name = Optional.of(in.qualifiedName());
        }
        case "logged", "unlogged" -> {} // The sequence follows its table.

        default -> throw in.unexpected(word);
      }
      if (!seen.add(word.text())) {
        throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options").at(word.at());
      }
    }
    return new Definition.SequenceOptions(
        type, increment, min, max, start, restart, isCycle, cache, ownedBy, name);
  }

  private static long integerAfter(Tokens in, String optionalWord) {
    in.accept(optionalWord);
    return in.integer();
  }

  private static OptionalLong integerUnless(Tokens in, boolean isAbsent) {
    return isAbsent ? OptionalLong.empty() : OptionalLong.of(in.integer());
  }
}
