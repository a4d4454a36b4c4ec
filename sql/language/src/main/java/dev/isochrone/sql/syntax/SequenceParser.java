package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Parses the options of sequences and identity columns. */
final class SequenceParser {
  private SequenceParser() {}

  static Definition.SequenceOptions options(Tokens in) {
    Optional<TypeName> type = Optional.empty();
    Optional<Long> increment = Optional.empty();
    Optional<OptionalLong> min = Optional.empty();
    Optional<OptionalLong> max = Optional.empty();
    Optional<Long> start = Optional.empty();
    Optional<OptionalLong> restart = Optional.empty();
    Optional<Boolean> isCycle = Optional.empty();
    Optional<List<String>> ownedBy = Optional.empty();
    Set<String> seen = new HashSet<>();
    while (!in.isAtEndOfStatement() && !in.is(")")) {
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
        case "cache" -> in.integer();
        case "owned" -> {
          in.expect("by");
          ownedBy = Optional.of(in.accept("none") ? List.of() : in.dotted(in.name()));
        }
        case "sequence" -> throw SqlException.notSupported("SEQUENCE NAME").at(word.at());
        default -> throw in.unexpected(word);
      }
      if (!seen.add(word.text())) {
        throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options").at(word.at());
      }
    }
    return new Definition.SequenceOptions(
        type, increment, min, max, start, restart, isCycle, ownedBy);
  }

  private static long integerAfter(Tokens in, String optionalWord) {
    in.accept(optionalWord);
    return in.integer();
  }

  private static OptionalLong integerUnless(Tokens in, boolean isAbsent) {
    return isAbsent ? OptionalLong.empty() : OptionalLong.of(in.integer());
  }
}
