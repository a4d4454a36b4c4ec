package dev.isochrone.importer.format;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** What the readers found out about a file, for the summary of an import. Thread-safe. */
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
