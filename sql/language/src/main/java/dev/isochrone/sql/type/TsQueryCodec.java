package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import dev.isochrone.sql.type.TsQuery.Operator;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The type {@code tsquery}. Its binary form is the number of its {@link TsQuery#nodes}, and then
 * the nodes in prefix order, with the right operand before the left one. A node begins with two
 * bytes: {@code OPERAND} and the lexeme's weights, or {@code OPERATOR} and the operator's code.
 */
final class TsQueryCodec implements Codec<TsQuery> {
  private static final int OPERAND = 1;
  private static final int OPERATOR = 2;
  private static final int NOT = 1;

  /** The binary operators, in the order of their codes, which follow that of {@link #NOT}. */
  private static final List<Operator> OPERATORS =
      List.of(Operator.AND, Operator.OR, Operator.PHRASE);

  @Override
  public TsQuery parse(String text, Environment environment) {
    return fromStoredText(text);
  }

  @Override
  public TsQuery fromStoredText(String text) {
    return TsQueryParser.parse(text, lexeme -> lexeme);
  }

  @Override
  public String format(TsQuery value, Environment environment) {
    return value.text();
  }

  @Override
  public TsQuery decode(ByteBuffer in, Environment environment) {
    int size = TsQuery.checkSize(in.getInt());
    TsQuery query = size == 0 ? new TsQuery.Empty() : node(in, size);
    require(query.size() == size);
    return query;
  }

  private static TsQuery node(ByteBuffer in, int depthMax) {
    int kind = in.get();
    int code = in.get();
    if (kind == OPERAND) {
      require((code >> TsVector.WEIGHTS.length()) == 0);
      boolean isPrefix = in.get() != 0;
      return new Lexeme(LexemeReader.decode(in), code, isPrefix);
    }
    require(kind == OPERATOR && depthMax > 0 && code >= NOT && code <= NOT + OPERATORS.size());
    if (code == NOT) {
      return node(in, depthMax - 1).negate();
    }
    Operator operator = OPERATORS.get(code - NOT - 1);
    int distance = operator == Operator.PHRASE ? in.getShort() : 0;
    TsQuery right = node(in, depthMax - 1);
    return node(in, depthMax - 1).join(operator, distance, right);
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw SqlState.INVALID_BINARY_REPRESENTATION.error("malformed tsquery");
    }
  }

  @Override
  public void encode(TsQuery value, ByteWriter out, Environment environment) {
    out.u32(value.size());
    for (TsQuery node : value.nodes().toList()) {
      if (node instanceof Lexeme lexeme) {
        out.u8(OPERAND).u8(lexeme.weights()).u8(lexeme.isPrefix() ? 1 : 0);
        TextCodec.PLAIN.encode(lexeme.word() + '\0', out, environment);
      } else if (node instanceof TsQuery.Not) {
        out.u8(OPERATOR).u8(NOT);
      } else if (node instanceof TsQuery.Pair pair) {
        out.u8(OPERATOR).u8(NOT + 1 + OPERATORS.indexOf(pair.operator()));
        if (pair.operator() == Operator.PHRASE) {
          out.u16(pair.distance());
        }
      }
    }
  }

  @Override
  public int compare(TsQuery left, TsQuery right) {
    return left.text().compareTo(right.text());
  }

  @Override
  public Object hashKey(TsQuery value) {
    return value.text();
  }
}
