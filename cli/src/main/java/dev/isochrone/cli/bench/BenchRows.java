package dev.isochrone.cli.bench;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.KeyForm;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The keys and documents of a benchmark. Documents are generated in advance; keys are not, because
 * millions of them would fill the client's heap. Immutable.
 */
final class BenchRows {
  /**
   * Number of different documents. Their values are random, so compression does not help a store.
   */
  private static final int DOCUMENTS = 1_024;

  private static final String KEY_ZERO = "key-000000000000";

  private final int keys;
  private final Document[] documents;

  /**
   * Generates keys of the form {@code key-000000000042}, which benchmarks of other databases use,
   * too.
   *
   * @param valueBytes size of the only field of each document
   */
  BenchRows(int keys, int valueBytes, RandomGenerator random) {
    this.keys = keys;
    this.documents = new Document[DOCUMENTS];
    for (int i = 0; i < DOCUMENTS; i++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      documents[i] = Document.of(Map.of("value", new Value.Binary(Bytes.copyOf(value))));
    }
  }

  int count() {
    return keys;
  }

  KeyForm.Typed key(int number) {
    String digits = Integer.toString(number);
    String text = KEY_ZERO.substring(0, KEY_ZERO.length() - digits.length()) + digits;
    return new KeyForm.Typed(Key.of(new KeyPart.Text(text)));
  }

  /** Returns the document with this number, modulo the number of documents. */
  Document document(long number) {
    return documents[(int) (number & (DOCUMENTS - 1))];
  }
}
