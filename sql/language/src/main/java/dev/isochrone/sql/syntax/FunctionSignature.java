package dev.isochrone.sql.syntax;

import dev.isochrone.sql.syntax.Token.Kind;
import java.util.List;
import java.util.Optional;

/**
 * How DDL names a function.
 *
 * @param kind {@code FUNCTION}, {@code PROCEDURE}, or {@code ROUTINE} for either
 * @param parameters empty if the name stands alone
 */
public record FunctionSignature(
    String kind, QualifiedName name, Optional<List<Parameter>> parameters) {
  /** A parameter. Its name may be empty. */
  public record Parameter(
      ParameterMode mode, String name, DeclaredType type, Optional<Expr> defaultValue) {}

  /** Reads a text as {@code regprocedure} does. */
  public static FunctionSignature parse(String text) {
    Tokens in = new Tokens(text);
    FunctionSignature signature = FunctionParser.signature(in, "ROUTINE");
    in.require(in.is(Kind.END));
    return signature;
  }
}
