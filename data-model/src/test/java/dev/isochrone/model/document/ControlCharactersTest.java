package dev.isochrone.model.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ControlCharactersTest {
  @Test
  void isControl_everyCharacterThatOpensOrClosesADirection_isTrue() {
    assertThat(
            IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                .filter(c ->
                    Character.getDirectionality(c)
                            >= Character.DIRECTIONALITY_LEFT_TO_RIGHT_EMBEDDING
                        || Character.getDirectionality(c)
                            == Character.DIRECTIONALITY_PARAGRAPH_SEPARATOR))
        .isNotEmpty()
        .allMatch(ControlCharacters::isControl);
  }

  @Test
  void escape_controls_becomeVisibleOnce() {
    String escaped = ControlCharacters.escape("\033[2Ja\177\233\u200F\u202Eb\n");

    assertThat(escaped).isEqualTo("\\u001B[2Ja\\u007F\\u009B\\u200F\\u202Eb\\u000A");
    assertThat(ControlCharacters.escape(escaped)).isEqualTo(escaped);
    assertThat(ControlCharacters.escapeKeepingLayout("a\tb\r\n")).isEqualTo("a\tb\\u000D\n");
  }

  @Test
  void escape_lettersAndJoiners_stay() {
    String text = "Zürich \u05D0\u05D1 \u0645\u06CC\u200C\u0631 👩\u200D🚀 \\";

    assertThat(ControlCharacters.escape(text)).isEqualTo(text);
  }

  @Test
  void quote_controls_areEscaped() {
    assertThat(ScalarText.quote("a\n\233\u202E")).isEqualTo("'a\\u000A\\u009B\\u202E'");
  }
}
