package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The type {@code hstore}. Of equal keys the first one counts. */
final class HstoreCodec implements Codec.Keyed<Hstore> {
  @Override
  public Hstore parse(String text, Environment environment) {
    return fromStoredText(text);
  }

  @Override
  public Hstore fromStoredText(String text) {
    Reader in = new Reader(text);
    Map<String, Optional<String>> pairs = new HashMap<>();
    while (in.hasMore()) {
      String key = in.word('=');
      in.require(in.hasMore() && in.accept("=>") && in.hasMore());
      boolean isQuoted = text.charAt(in.position) == '"';
      pairs.putIfAbsent(
          key,
          Optional.of(in.word(','))
              .filter(value -> isQuoted || !Ascii.equalsIgnoreCase(value, "null")));
      in.require(!in.hasMore() || in.accept(","));
    }
    return new Hstore(pairs);
  }

  @Override
  public String format(Hstore value, Environment environment) {
    return value.text();
  }

  @Override
  public Hstore decode(ByteBuffer in, Environment environment) {
    Map<String, Optional<String>> pairs = new HashMap<>();
    for (long count = Integer.toUnsignedLong(in.getInt()); count > 0; count--) {
      String key =
          decodeText(in)
              .orElseThrow(() ->
                  SqlState.NULL_VALUE_NOT_ALLOWED.error("null value not allowed for hstore key"));
      pairs.putIfAbsent(key, decodeText(in));
    }
    return new Hstore(pairs);
  }

  private static Optional<String> decodeText(ByteBuffer in) {
    int length = in.getInt();
    return length < 0
        ? Optional.empty()
        : Optional.of(Input.text(ByteBuffer.wrap(Input.bytes(in, length))));
  }

  @Override
  public void encode(Hstore value, ByteWriter out, Environment environment) {
    out.u32(value.pairs().size());
    for (Optional<String> text : texts(value)) {
      Bytes bytes = Bytes.wrap(Utf8.encode(text.orElse("")));
      out.u32(text.isPresent() ? bytes.length() : -1).raw(bytes);
    }
  }

  private static List<Optional<String>> texts(Hstore value) {
    return value.pairs().entrySet().stream()
        .flatMap(pair -> Stream.of(Optional.of(pair.getKey()), pair.getValue()))
        .toList();
  }

  @Override
  public int compare(Hstore left, Hstore right) {
    return sortKey(left).compareTo(sortKey(right));
  }

  /** PostgreSQL's order: by all texts joined, then by their number, their lengths and the nulls. */
  @Override
  public Bytes sortKey(Hstore value) {
    ByteWriter out = new ByteWriter();
    List<Optional<String>> texts = texts(value);
    texts.forEach(text -> out.raw(Bytes.wrap(Utf8.encode(text.orElse("")))));
    out.u8(0).u32(texts.size());
    texts.forEach(
        text -> out.u32(2 * Utf8.encode(text.orElse("")).length + (text.isEmpty() ? 1 : 0)));
    return out.toBytes();
  }

  private static final class Reader {
    private final String text;
    private int position;

    Reader(String text) {
      this.text = text;
    }

    /** Skips white space, and returns whether more follows. */
    boolean hasMore() {
      while (position < text.length() && Input.SPACE.matches(text.charAt(position))) {
        position++;
      }
      return position < text.length();
    }

    boolean accept(String wanted) {
      boolean isFound = text.startsWith(wanted, position);
      position += isFound ? wanted.length() : 0;
      return isFound;
    }

    /** Reads a key or value. Without quotes, it ends at white space or at the delimiter. */
    String word(char delimiter) {
      require(delimiter != '=' || text.charAt(position) != delimiter);
      boolean isQuoted = accept("\"");
      StringBuilder word = new StringBuilder();
      while (isQuoted ? !accept("\"") : (word.isEmpty() || !isAtEnd(delimiter))) {
        position += text.startsWith("\\", position) ? 1 : 0;
        require(position < text.length());
        word.append(text.charAt(position++));
      }
      return word.toString();
    }

    private boolean isAtEnd(char delimiter) {
      return position == text.length()
          || text.charAt(position) == delimiter
          || Input.SPACE.matches(text.charAt(position));
    }

    void require(boolean holds) {
      if (!holds) {
        throw SqlState.SYNTAX_ERROR.error("syntax error in hstore at character %s", position + 1);
      }
    }
  }
}
