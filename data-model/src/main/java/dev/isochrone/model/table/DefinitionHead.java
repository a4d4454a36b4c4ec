package dev.isochrone.model.table;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The beginning of every stored definition of an SQL object, which clients and servers read without
 * the SQL engine. Later formats must keep it.
 *
 * @param kind the number of the object's kind, such as {@code TABLE}
 * @param storedName the table for which the definition was written. If a table is restored under
 *     another name, this is still the original name
 * @param name the name in SQL, without its schema
 */
record DefinitionHead(int kind, String storedName, String name) {
  static final int TABLE = 1;

  /** The kind of the table in which a materialized view keeps its state. */
  private static final int STATE_OF_VIEW = 7;

  private static final Pattern UNQUOTED = Pattern.compile("[a-z_][a-z0-9_]*");

  static DefinitionHead read(ByteReader in) throws FormatException {
    in.skip(1); // The format.
    int kind = in.u8();
    in.skip(Long.BYTES); // The id.
    return new DefinitionHead(kind, in.string(), in.string());
  }

  /** Empty if the definition is absent or damaged. */
  static Optional<DefinitionHead> of(TableSpec table) {
    try {
      return Optional.of(read(new ByteReader(table.attributes().definition())));
    } catch (FormatException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether two definitions are equal apart from their comments: the texts of {@code COMMENT ON},
   * and other remarks that are stored in the same way.
   */
  static boolean differOnlyInComments(Bytes one, Bytes other) {
    try {
      return aroundComments(one).equals(aroundComments(other));
    } catch (FormatException e) {
      return false;
    }
  }

  private static List<ByteBuffer> aroundComments(Bytes definition) throws FormatException {
    ByteReader in = new ByteReader(definition);
    DefinitionHead unused = read(in);
    ByteBuffer head = ByteBuffer.wrap(definition.shared(), 0, definition.length() - in.remaining());
    skipComments(in);
    return List.of(
        head,
        ByteBuffer.wrap(definition.shared(), definition.length() - in.remaining(), in.remaining()));
  }

  /** The comments follow the head. */
  static void skipComments(ByteReader in) throws FormatException {
    for (int comments = in.count(1); comments > 0; comments--) {
      in.skip(Integer.BYTES);
      in.skip(in.count(1));
    }
  }

  boolean isStateOfView() {
    return kind == STATE_OF_VIEW;
  }

  /** The table's name for messages, as SQL spells it. See {@link TableSpec#label}. */
  String label(TableSpec table) {
    TableName visible = table.visibleName();
    if (table.attributes().links().kind() == Links.Kind.INDEX) {
      return (isStateOfView() ? "the state of " : "an index of ")
          + qualify(visible, visible.table());
    } else if (table.dropped().isPresent()) {
      return qualify(table.dropped().get().name(), name);
    }
    // A table that was restored under another name has the definition of the original, whose name
    // would be wrong.
    boolean isCopy = !table.isHidden() && !storedName.equals(table.name().toString());
    return qualify(visible, isCopy ? table.name().table() : name);
  }

  /**
   * Quotes a name if needed, and adds its schema outside the default namespace. The namespace
   * {@code shop__sales} stands for the schema {@code sales} of the database {@code shop}.
   */
  private static String qualify(TableName stored, String name) {
    String quoted =
        UNQUOTED.matcher(name).matches() ? name : '"' + name.replace("\"", "\"\"") + '"';
    return stored.namespace().equals(TableName.DEFAULT_NAMESPACE)
        ? quoted
        : stored.namespace().replaceFirst("__", ".") + "." + quoted;
  }
}
