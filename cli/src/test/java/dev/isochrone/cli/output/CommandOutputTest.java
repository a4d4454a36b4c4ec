package dev.isochrone.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.importer.format.DocumentJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandOutputTest {
  private static final TableColumns<String> WORDS =
      new TableColumns<String>()
          .add("WORD", "word", word -> word)
          .add("LENGTH", "length", String::length, length -> length + " ms")
          .text("FIRST", word -> word.charAt(0))
          .json("last", word -> word.charAt(word.length() - 1));

  private final CommandOutput output =
      new CommandOutput()
          .json("only_json", 1.5)
          .table("words", WORDS, List.of("region", "id"))
          .add("name", "name", Optional.of("eu"))
          .add("regions", "regions", List.of("eu", "us"))
          .add("none", "none", Optional.empty())
          .text("only text", true);

  @Test
  void toText_alignsCellsAndFields() {
    assertThat(output.line("end").toText())
        .containsExactly(
            "WORD    LENGTH  FIRST",
            "region    6 ms  r",
            "id        2 ms  i",
            "name       eu",
            "regions    eu, us",
            "none       -",
            "only text  true",
            "end");
  }

  @Test
  void toJson_keepsTypesAndOrder_andOmitsEmptyOptionals() {
    assertThat(DocumentJson.text(output.json("counts", Map.of("eu", 7L)).toJson()))
        .isEqualTo(
            "{\"only_json\":1.5,\"words\":[{\"word\":\"region\",\"length\":6,\"last\":\"n\"},"
                + "{\"word\":\"id\",\"length\":2,\"last\":\"d\"}],"
                + "\"name\":\"eu\",\"regions\":[\"eu\",\"us\"],\"counts\":{\"eu\":7}}");
  }

  @Test
  void toText_controlCharacters_areEscapedAndAligned() {
    CommandOutput text =
        new CommandOutput()
            .table(List.of("A", "B"), List.of(List.of("\033", "\n")))
            .text("name", "\u202Ex\t")
            .line("\233");

    assertThat(text.toText())
        .containsExactly("A       B", "\\u001B  \\u000A", "name  \\u202Ex\\u0009", "\\u009B");
  }
}
