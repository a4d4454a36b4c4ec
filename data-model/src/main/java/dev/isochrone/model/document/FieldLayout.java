package dev.isochrone.model.document;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The field names that many documents share, sorted once. It converts between such documents and
 * arrays of values without building a tree for each. In an array, null stands for an absent field.
 * Immutable.
 */
public final class FieldLayout {
  private final List<String> names;
  private final List<Bytes> encodedNames;
  private final Map<String, Integer> positions = new HashMap<>();

  /** Takes well-formed names in any order. */
  public FieldLayout(Collection<String> names) {
    this.names =
        names.stream().map(Utf8::requireWellFormed).distinct().sorted(Document.NAME_ORDER).toList();
    this.encodedNames = this.names.stream().map(name -> Bytes.wrap(Utf8.encode(name))).toList();
    for (String name : this.names) {
      positions.put(name, positions.size());
    }
  }

  /** The length of the arrays. */
  public int size() {
    return names.size();
  }

  /** The position of a field in the arrays; -1 if the layout lacks it. */
  public int positionOf(String name) {
    return positions.getOrDefault(name, -1);
  }

  /** A document with these values. It keeps the array, which must not change afterwards. */
  public Document toDocument(@Nullable Value[] values) {
    return new Document(Collections.unmodifiableSortedMap(new Fields(values)), null);
  }

  /** The values of a document. Its other fields are not decoded. */
  public @Nullable Value[] toValues(Document document) {
    Bytes bytes = document.cachedBytes();
    try {
      return bytes == null
          ? names.stream().map(name -> document.fields().get(name)).toArray(Value[]::new)
          : DocumentCodec.decodeSome(bytes, encodedNames);
    } catch (FormatException e) {
      throw new IllegalStateException("a document from a verified record can't be decoded", e);
    }
  }

  /**
   * Shows an array of values as a sorted map. The methods that validation and encoding use work on
   * the array; the others make a copy.
   */
  @SuppressWarnings("JdkObsolete") // The released signature of Document.fields has this type.
  private final class Fields extends AbstractMap<String, Value>
      implements SortedMap<String, Value> {
    private final @Nullable Value[] values;
    private final List<Map.Entry<String, Value>> present;

    Fields(@Nullable Value[] values) {
      this.values = values;
      this.present = new ArrayList<>(values.length);
      for (int i = 0; i < values.length; i++) {
        Value value = values[i];
        if (value != null) {
          present.add(Map.entry(names.get(i), value));
        }
      }
    }

    @Override
    public @Nullable Value get(Object name) {
      Integer position = positions.get(name);
      return position == null ? null : values[position];
    }

    @Override
    public Set<Map.Entry<String, Value>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Map.Entry<String, Value>> iterator() {
          return present.iterator();
        }

        @Override
        public int size() {
          return present.size();
        }
      };
    }

    @Override
    public Comparator<String> comparator() {
      return Document.NAME_ORDER;
    }

    @Override
    public String firstKey() {
      return new TreeMap<>(this).firstKey();
    }

    @Override
    public String lastKey() {
      return new TreeMap<>(this).lastKey();
    }

    @Override
    public SortedMap<String, Value> headMap(String to) {
      return new TreeMap<>(this).headMap(to);
    }

    @Override
    public SortedMap<String, Value> tailMap(String from) {
      return new TreeMap<>(this).tailMap(from);
    }

    @Override
    public SortedMap<String, Value> subMap(String from, String to) {
      return new TreeMap<>(this).subMap(from, to);
    }
  }
}
