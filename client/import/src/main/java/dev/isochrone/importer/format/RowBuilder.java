package dev.isochrone.importer.format;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the fields of a row while its line is parsed. */
final class RowBuilder {
  private final ColumnMapping mapping;
  private final @Nullable KeyPart[] parts;
  private final SortedMap<String, Value> fields = new TreeMap<>(Document.NAME_ORDER);

  RowBuilder(ColumnMapping mapping) {
    this.mapping = mapping;
    this.parts = new KeyPart[mapping.key().size()];
  }

  void key(ColumnMapping.Target.OfKey ofKey, Value value) throws InvalidLineException {
    if (parts[ofKey.index()] != null) {
      throw new InvalidLineException("the line also has this key column under its other name");
    }
    parts[ofKey.index()] = ValueText.part(ofKey.column(), value);
  }

  void field(String name, Value value) {
    fields.put(name, value);
  }

  /** Returns the row if its key is complete and the cluster would accept it. */
  ParsedLine.Row build(RawLine line, RowValidator validator) throws InvalidLineException {
    List<KeyPart> key = new ArrayList<>();
    for (int i = 0; i < parts.length; i++) {
      KeyPart part = parts[i];
      if (part == null || (part instanceof KeyPart.Text text && text.value().isEmpty())) {
        throw new InvalidLineException("a key column can't be empty")
            .inColumn(mapping.key().get(i));
      }
      key.add(part);
    }
    Key completeKey = new Key(key);
    Document document = new Document(fields);
    validator.check(completeKey, document);
    return new ParsedLine.Row(
        line.number(), line.nextLine(), line.content(), completeKey, document);
  }
}
