package dev.isochrone.region.format;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Shared helpers of the directory codecs. */
final class CodecSupport {
  private static final int ID_BYTES = 16;

  private CodecSupport() {}

  /** Reads one value. */
  @FunctionalInterface
  interface Reading<T> {
    T from(ByteReader in) throws FormatException;
  }

  /** Decodes a complete value. Values that a constructor rejects are malformed. */
  static <T> T decode(Bytes bytes, String form, int format, Reading<T> reading)
      throws FormatException {
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(format, form);
    try {
      T value = reading.from(in);
      in.checkEnd(form);
      return value;
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed(form);
    }
  }

  static <T> void list(
      ByteWriter out, Collection<? extends T> items, BiConsumer<ByteWriter, T> item) {
    out.varint(items.size());
    items.forEach(each -> item.accept(out, each));
  }

  static <T> List<T> list(ByteReader in, Reading<T> item) throws FormatException {
    List<T> items = new ArrayList<>();
    for (int left = in.count(1); left > 0; left--) {
      items.add(item.from(in));
    }
    return items;
  }

  /** Reads keys, each followed by its value. The keys must be strictly ascending. */
  static <K extends Comparable<K>, V> SortedMap<K, V> map(
      ByteReader in, Reading<K> key, Reading<V> value) throws FormatException {
    return ascending(list(in, from -> Map.entry(key.from(from), value.from(from))));
  }

  /** Reads values that contain their names. The names must be strictly ascending. */
  static <K extends Comparable<K>, V> SortedMap<K, V> byName(
      ByteReader in, Reading<V> item, Function<V, K> name) throws FormatException {
    return ascending(
        list(in, item).stream().map(value -> Map.entry(name.apply(value), value)).toList());
  }

  /** Reads values that must be strictly ascending. */
  static <T extends Comparable<T>> SortedSet<T> set(ByteReader in, Reading<T> item)
      throws FormatException {
    return new TreeSet<>(byName(in, item, (T value) -> value).keySet());
  }

  /** Collects entries whose keys must be strictly ascending. */
  static <K extends Comparable<K>, V> SortedMap<K, V> ascending(List<Map.Entry<K, V>> entries)
      throws FormatException {
    TreeMap<K, V> map = new TreeMap<>();
    for (Map.Entry<K, V> entry : entries) {
      if (!map.isEmpty() && map.lastKey().compareTo(entry.getKey()) >= 0) {
        throw FormatException.malformed("names are not ascending");
      }
      map.put(entry.getKey(), entry.getValue());
    }
    return map;
  }

  static <T> void optional(
      ByteWriter out, Optional<? extends T> value, BiConsumer<ByteWriter, T> item) {
    out.u8(value.isPresent() ? 1 : 0);
    value.ifPresent(it -> item.accept(out, it));
  }

  static <T> Optional<T> optional(ByteReader in, Reading<T> item) throws FormatException {
    return flag(in) ? Optional.of(item.from(in)) : Optional.empty();
  }

  static boolean flag(ByteReader in) throws FormatException {
    int flag = in.u8();
    if (flag > 1) {
      throw FormatException.malformed("invalid flag: " + flag);
    }
    return flag == 1;
  }

  static <E extends Enum<E>> E enumConstant(
      ByteReader in, E[] constants, ToIntFunction<E> numberOf, String name) throws FormatException {
    int number = in.u8();
    return Arrays.stream(constants)
        .filter(constant -> numberOf.applyAsInt(constant) == number)
        .findAny()
        .orElseThrow(() ->
            new FormatException(
                FormatException.Problem.NEWER_FORMAT, name + " with the number " + number));
  }

  /** A 128-bit id, given as 32 hexadecimal digits. */
  static void id(ByteWriter out, String hex) {
    out.raw(Bytes.wrap(HexFormat.of().parseHex(hex)));
  }

  static String id(ByteReader in) throws FormatException {
    return in.raw(ID_BYTES).toHex();
  }
}
