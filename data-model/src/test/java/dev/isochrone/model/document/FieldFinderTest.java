package dev.isochrone.model.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FieldFinderTest {
  private final Random random = new Random(1);

  @Test
  void find_similarNamesOfAnyLength_findsTheFieldsOfTheDocument() throws FormatException {
    for (int round = 0; round < 500; round++) {
      Map<String, Value> fields = new HashMap<>();
      names()
          .forEach(name ->
              fields.put(
                  name, new Value.Text("v".repeat(random.nextInt(2) * random.nextInt(300)))));
      byte[] array =
          new ByteWriter().u8(-1).raw(DocumentCodec.encode(Document.of(fields))).toArray();
      List<String> wanted = names();
      int[] offsets = new int[wanted.size()];
      new FieldFinder(wanted.stream().map(name -> Bytes.wrap(Utf8.encode(name))).toList())
          .find(array, 1, array.length, offsets, 0);
      for (int i = 0; i < offsets.length; i++) {
        var in = new ByteReader(array, offsets[i], array.length - offsets[i]);
        assertThat(offsets[i] == FieldFinder.ABSENT ? null : DocumentCodec.decodeValue(in))
            .isEqualTo(fields.get(wanted.get(i)));
      }
    }
  }

  private List<String> names() {
    return Stream.generate(this::name).limit(random.nextInt(400)).distinct().sorted().toList();
  }

  private String name() {
    return "n".repeat(random.nextInt(12))
        + "aé\0".charAt(random.nextInt(3))
        + "n".repeat(List.of(0, 1, 7, 8, 130).get(random.nextInt(5)));
  }
}
