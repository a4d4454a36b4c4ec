package dev.isochrone.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Map;

/**
 * An encoding in which clients send and receive text. Stored text is always UTF-8.
 *
 * @param name as PostgreSQL spells it
 */
public record Encoding(String name, Charset charset) {
  public static final Encoding UTF8 = new Encoding("UTF8", UTF_8);

  /** Java's names by PostgreSQL's. {@code SQL_ASCII} asks for no conversion. */
  private static final Map<String, String> CHARSETS =
      Splitter.on(Input.SPACE)
          .omitEmptyStrings()
          .withKeyValueSeparator('=')
          .split(
"""
UTF8=UTF-8 SQL_ASCII=UTF-8 LATIN1=ISO-8859-1 LATIN2=ISO-8859-2 LATIN5=ISO-8859-9
LATIN7=ISO-8859-13 LATIN9=ISO-8859-15 ISO_8859_5=ISO-8859-5 ISO_8859_7=ISO-8859-7
WIN1250=windows-1250 WIN1251=windows-1251 WIN1252=windows-1252 WIN1253=windows-1253
WIN1254=windows-1254 WIN1255=windows-1255 WIN1256=windows-1256 WIN1257=windows-1257
WIN1258=windows-1258 WIN874=windows-874 WIN866=IBM866 KOI8R=KOI8-R KOI8U=KOI8-U
SJIS=windows-932 GBK=windows-936 UHC=windows-949 BIG5=windows-950 GB18030=GB18030
EUC_KR=EUC-KR
""");

  private static final CharMatcher PUNCTUATION = CharMatcher.anyOf("-_' ");

  /** Finds an encoding by either name, whatever its case and punctuation. */
  public static Encoding named(String name) {
    String key = key(name).replace("UNICODE", "UTF8").replace("SHIFTJIS", "SJIS");
    for (Map.Entry<String, String> each : CHARSETS.entrySet()) {
      if ((key.equals(key(each.getKey())) || key.equals(key(each.getValue())))
          && Charset.isSupported(each.getValue())) {
        return new Encoding(each.getKey(), Charset.forName(each.getValue()));
      }
    }
    throw SqlException.notSupported("the encoding \"" + name + "\"")
        .withHint("Use one of " + String.join(", ", CHARSETS.keySet()) + ".");
  }

  private static String key(String name) {
    return Ascii.toUpperCase(PUNCTUATION.removeFrom(name));
  }

  public boolean isUtf8() {
    return charset.equals(UTF_8);
  }

  /** Throws 22021 unless the bytes are valid, and have no zero. */
  public String decode(byte[] bytes, int offset, int length) {
    try {
      String text =
          isUtf8()
              ? Utf8.decode(bytes, offset, length)
              : charset.newDecoder().decode(ByteBuffer.wrap(bytes, offset, length)).toString();
      if (text.indexOf(0) >= 0) {
        throw invalidBytes();
      }
      return text;
    } catch (FormatException | CharacterCodingException e) {
      throw invalidBytes();
    }
  }

  /** Throws 22P05 if the encoding lacks a character of the text. */
  public byte[] encode(String text) {
    if (!isUtf8() && !charset.newEncoder().canEncode(text)) {
      throw SqlState.UNTRANSLATABLE_CHARACTER
          .error("a character has no equivalent in encoding \"%s\"", name)
          .withHint("Use the encoding UTF8.");
    }
    return text.getBytes(charset);
  }

  /** Refuses binary values that can contain text, because their codecs know only UTF-8. */
  public void checkBinary(Type type) {
    if (isUtf8()) {
      return;
    }
    Type plain = type.element().orElse(type);
    // The letters are the categories without text: booleans, dates and times, numbers, intervals.
    if ("BDNT".indexOf(plain.category()) < 0 && !plain.is(Types.BYTEA) && !plain.is(Types.UUID)) {
      throw SqlException.notSupported(
          "the binary format of %s in encoding %s".formatted(type, name));
    }
  }

  public SqlException invalidBytes() {
    return SqlState.CHARACTER_NOT_IN_REPERTOIRE
        .error("invalid byte sequence for encoding \"%s\"", name)
        .withHint(
            "Name the encoding of the data, such as WIN1252, in client_encoding or in the option ENCODING of COPY.");
  }
}
