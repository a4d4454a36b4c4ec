package dev.isochrone.importer.format;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * What an import has found out about a file's format, such as its encoding or line ends, for the
 * import's summary. Each finding has a subject, such as {@code encoding}, and a text. A subject can
 * instead have one text for each item, such as a column. Thread-safe.
 */
public final class Detections {
  private final ObjectNode found = DocumentJson.object();

  public synchronized void add(String subject, String value) {
    found.put(subject, value);
  }

  synchronized void add(String subject, String item, String value) {
    found.withObjectProperty(subject).put(item, value);
  }

  /** Returns a text for each subject, or an object of texts by column or line. */
  public synchronized ObjectNode toJson() {
    return found.deepCopy();
  }
}
