package dev.isochrone.wire.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {
  private static final String SECRET = " crème brûlée à deux ";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void read_byteOrderMarkAndEmptyLines_keepsTheLineWithItsBlanks(String encoding)
      throws IOException {
    assertThat(read(("\uFEFF\r\n" + SECRET + "\r\n\r\n").getBytes(Charset.forName(encoding))))
        .isEqualTo(SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16LE"})
  void read_unknownEncoding_saysSo(String encoding) {
    assertThatThrownBy(() -> read(SECRET.getBytes(Charset.forName(encoding))))
        .hasMessageContaining("save it as UTF-8");
  }

  @Test
  void read_noLineTwoLinesOrTooMuch_isRefusedWithoutTheContent() {
    for (String text : List.of("\n", "title\n" + SECRET, SECRET.repeat(2_000))) {
      assertThatThrownBy(() -> read(text.getBytes(StandardCharsets.UTF_8)))
          .isInstanceOf(IOException.class)
          .hasMessageNotContaining("deux");
    }
  }

  private static String read(byte[] bytes) throws IOException {
    return SecretFile.read(new ByteArrayInputStream(bytes), "file");
  }
}
