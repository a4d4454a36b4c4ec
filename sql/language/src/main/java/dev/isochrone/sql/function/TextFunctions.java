package dev.isochrone.sql.function;

import com.google.common.base.Utf8;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Functions of text. */
final class TextFunctions {
  private TextFunctions() {}

  static void define(Overloads o) {
    defineMeasures(o);
    defineParts(o);
    o.add("||(text, text) text", TextFunctions::concatenate);
    o.scalar("||(anynonarray, text) text", call -> concatenate(cast(call, 0), call.text(1)));
    o.scalar("||(text, anynonarray) text", call -> concatenate(call.text(0), cast(call, 1)));
    o.scalar("concat(any...) text nonstrict", call -> join(call, "", 0));
    o.scalar(
        "concat_ws(text, any...) text nonstrict",
        call -> call.orNull(0) == null ? null : join(call, call.text(0), 1));
    o.scalar("format(text) text nonstrict", TextFormat::format);
    o.scalar("format(text, any...) text nonstrict", TextFormat::format);
    o.scalar("lower(text) text", call -> call.type(0).rules().lower(call.text(0)));
    o.scalar("upper(text) text", call -> call.type(0).rules().upper(call.text(0)));
    o.scalar("initcap(text) text", call -> call.type(0).rules().initcap(call.text(0)));
    o.add("reverse(text) text", (String text) -> new StringBuilder(text).reverse().toString());
    o.add("repeat(text, int4) text", TextFunctions::repeat);
    o.add("lpad(text, int4) text", (String text, Long length) -> padLeft(text, length, " "));
    o.add("rpad(text, int4) text", (String text, Long length) -> padRight(text, length, " "));
    o.add("lpad(text, int4, text) text", TextFunctions::padLeft);
    o.add("rpad(text, int4, text) text", TextFunctions::padRight);
    o.scalar("replace(text, text, text) text", TextFunctions::replace);
    o.add("translate(text, text, text) text", TextFunctions::translate);
    o.add("chr(int4) text", TextFunctions::character);
    o.add("to_hex(int4) text", (Long value) -> Integer.toHexString(value.intValue()));
    o.add("to_hex(int8) text", (Long value) -> Long.toHexString(value));
    o.add("quote_ident(text) text", Names::quote);
    for (String type : List.of("text", "anyelement")) {
      o.scalar("quote_literal(" + type + ") text", call -> Names.literal(cast(call, 0)));
      o.scalar(
          "quote_nullable(" + type + ") text nonstrict",
          call -> call.orNull(0) == null ? "NULL" : Names.literal(cast(call, 0)));
    }
  }

  private static void defineMeasures(Overloads o) {
    for (String name : List.of("length", "char_length", "character_length")) {
      o.add(name + "(text) int4", Texts::length);
    }
    o.add("octet_length(text) int4", (String text) -> (long) Utf8.encodedLength(text));
    o.add("octet_length(bpchar) int4", (String text) -> (long) Utf8.encodedLength(text));
    o.add("bit_length(text) int4", (String text) -> 8L * Utf8.encodedLength(text));
    o.add("ascii(text) int4", (String text) -> text.isEmpty() ? 0L : text.codePointAt(0));
    for (String name : List.of("position", "strpos")) {
      o.scalar(
          name + "(text, text) int4",
          call -> position(call.text(0), call.text(1), call.environment()));
    }
    for (String name : List.of("starts_with", "^@")) {
      o.add(name + "(text, text) bool", (String text, String start) -> text.startsWith(start));
    }
  }

  private static void defineParts(Overloads o) {
    for (String name : List.of("substring", "substr")) {
      o.add(name + "(text, int4) text", (String text, Long from) -> rest(text, from));
      o.add(name + "(text, int4, int4) text", TextFunctions::substring);
    }
    o.add(
        "left(text, int4) text",
        (String text, Long n) -> Texts.slice(text, 0, n < 0 ? Texts.length(text) + n : n));
    o.add(
        "right(text, int4) text",
        (String text, Long n) -> rest(text, 1 + (n < 0 ? -n : Texts.length(text) - n)));
    o.add(
        "overlay(text, text, int4) text",
        (String text, String part, Long from) -> overlay(text, part, from, Texts.length(part)));
    o.scalar(
        "overlay(text, text, int4, int4) text",
        call -> overlay(call.text(0), call.text(1), call.integer(2), call.integer(3)));
    for (String name : List.of("btrim", "ltrim", "rtrim")) {
      o.add(name + "(text) text", (String text) -> trim(name, text, " "));
      o.add(name + "(text, text) text", (String text, String set) -> trim(name, text, set));
    }
    o.scalar("split_part(text, text, int4) text", TextFunctions::splitPart);
    for (String parameters : List.of("(text, text)", "(text, text, text)")) {
      o.scalar(
          "string_to_array" + parameters + " text[] nonstrict",
          call -> call.orNull(0) == null ? null : SqlArray.of(fields(call)));
      o.generator(
          "string_to_table" + parameters + " text nonstrict", call -> fields(call).iterator());
    }
  }

  static String concatenate(String left, String right) {
    Texts.checkLength((long) left.length() + right.length());
    return left + right;
  }

  static long position(String text, String part, Environment environment) {
    int index = Texts.indexOf(text, part, 0, environment);
    return index < 0 ? 0 : text.codePointCount(0, index) + 1L;
  }

  /** Returns the text from a position on, which counts characters from 1. */
  static String rest(String text, long from) {
    return text.substring(Texts.offset(text, from - 1));
  }

  static String substring(String text, long from, long count) {
    if (count < 0) {
      throw SqlState.SUBSTRING_ERROR.error("negative substring length not allowed");
    }
    return Texts.slice(text, from - 1, from - 1 + count);
  }

  static String overlay(String text, String part, long from, long count) {
    String head = substring(text, 1, from - 1);
    if (from + count > Integer.MAX_VALUE) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("integer out of range");
    }
    return concatenate(head + part, rest(text, from + count));
  }

  /**
   * Removes the given characters from one or both ends of a text.
   *
   * @param function {@code ltrim}, {@code rtrim} or {@code btrim}
   */
  static String trim(String function, String text, String characters) {
    BitSet set = new BitSet();
    characters.codePoints().forEach(set::set);
    int start = 0;
    int end = text.length();
    while (!function.equals("rtrim") && start < end && set.get(text.codePointAt(start))) {
      start = text.offsetByCodePoints(start, 1);
    }
    while (!function.equals("ltrim") && start < end && set.get(text.codePointBefore(end))) {
      end = text.offsetByCodePoints(end, -1);
    }
    return text.substring(start, end);
  }

  private static String cast(FunctionCall call, int index) {
    Cast cast = Casts.find(call.type(index), Types.TEXT, Casts.Use.EXPLICIT).orElseThrow();
    return (String) cast.apply(call.get(index), call.environment());
  }

  private static String join(FunctionCall call, String separator, int first) {
    return Texts.join(
        separator,
        IntStream.range(first, call.size())
            .filter(i -> call.orNull(i) != null)
            .mapToObj(i -> call.type(i).format(call.get(i), call.environment())));
  }

  private static String repeat(String text, long times) {
    Texts.checkLength(text.length() * times);
    return text.repeat((int) Math.max(0, times));
  }

  private static String padLeft(String text, long length, String fill) {
    return padding(length - Texts.length(text), fill) + Texts.slice(text, 0, length);
  }

  private static String padRight(String text, long length, String fill) {
    return Texts.slice(text, 0, length) + padding(length - Texts.length(text), fill);
  }

  private static String padding(long length, String fill) {
    return fill.isEmpty()
        ? ""
        : Texts.slice(repeat(fill, length / Texts.length(fill) + 1), 0, length);
  }

  private static String replace(FunctionCall call) {
    return Texts.join(
        call.text(2), Texts.split(call.text(0), call.text(1), call.environment()).stream());
  }

  private static String translate(String text, String from, String to) {
    Map<Integer, Integer> replacements = new HashMap<>();
    Iterator<Integer> targets = to.codePoints().iterator();
    from.codePoints()
        .forEach(c -> replacements.putIfAbsent(c, targets.hasNext() ? targets.next() : -1));
    StringBuilder out = new StringBuilder();
    text.codePoints()
        .map(c -> replacements.getOrDefault(c, c))
        .filter(c -> c >= 0)
        .forEach(out::appendCodePoint);
    return out.toString();
  }

  private static String character(long code) {
    if (code < 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("character number must be positive");
    }
    if (code == 0
        || code > Character.MAX_CODE_POINT
        || Character.getType((int) code) == Character.SURROGATE) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "requested character not valid for encoding: %s", code);
    }
    return Character.toString((int) code);
  }

  private static String splitPart(FunctionCall call) {
    long number = call.integer(2);
    if (number == 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("field position must not be zero");
    }
    List<String> parts = Texts.split(call.text(0), call.text(1), call.environment());
    long index = number < 0 ? parts.size() + number : number - 1;
    return index >= 0 && index < parts.size() ? parts.get((int) index) : "";
  }

  /**
   * Splits a text for {@code string_to_array} and {@code string_to_table}. A NULL separator splits
   * into characters. Fields that equal the third argument become NULL.
   */
  private static List<@Nullable String> fields(FunctionCall call) {
    List<@Nullable String> fields = new ArrayList<>();
    if (call.orNull(0) instanceof String text && !text.isEmpty()) {
      if (call.orNull(1) instanceof String separator) {
        fields.addAll(Texts.split(text, separator, call.environment()));
      } else {
        Texts.checkCount(Texts.length(text));
        text.codePoints().mapToObj(Character::toString).forEach(fields::add);
      }
    }
    if (call.size() > 2) {
      Collections.replaceAll(fields, (String) call.orNull(2), null);
    }
    return fields;
  }
}
