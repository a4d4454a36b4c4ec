package dev.isochrone.sql.type;

import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Utf8;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/** The types whose values are strings, and whose binary form is their text. */
enum TextCodec implements Codec<String> {
  PLAIN,

  /** The type {@code bpchar}, in which spaces at the end don't count. */
  PADDED {
    @Override
    public String hashKey(String value) {
      return CharMatcher.is(' ').trimTrailingFrom(value);
    }
  },

  /** The type {@code name}, which keeps the whole characters in the first 63 bytes. */
  NAME {
    @Override
    public String parse(String text, Environment environment) {
      CharBuffer rest = CharBuffer.wrap(text);
      StandardCharsets.UTF_8.newEncoder().encode(rest, ByteBuffer.allocate(63), true);
      return text.substring(0, rest.position());
    }
  },

  /** The type {@code citext}, in which cases don't count. */
  FOLDED {
    @Override
    public String hashKey(String value) {
      return Collation.UNICODE.lower(value);
    }
  },

  JSON {
    @Override
    public String parse(String text, Environment environment) {
      Json.validate(text);
      return text;
    }
  },

  VOID {
    @Override
    public String parse(String text, Environment environment) {
      return "";
    }
  };

  @Override
  public String parse(String text, Environment environment) {
    return text;
  }

  @Override
  public String format(String value, Environment environment) {
    return value;
  }

  @Override
  public String decode(ByteBuffer in, Environment environment) {
    return parse(Input.text(in), environment);
  }

  @Override
  public void encode(String value, ByteWriter out, Environment environment) {
    out.raw(Bytes.wrap(value.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public int compare(String left, String right) {
    return Utf8.compare(hashKey(left), hashKey(right));
  }

  @Override
  public String hashKey(String value) {
    return value;
  }
}
