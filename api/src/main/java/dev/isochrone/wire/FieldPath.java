package dev.isochrone.wire;

import com.google.protobuf.ByteString;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The path of a field in a message, for refusals such as {@code document.fields[name].list[3]: too
 * large}. The text is built only for a refusal, because every request creates paths.
 *
 * <p>While a message is read, a refusal travels as a {@link RefusedException}, which has no stack
 * trace; {@link #toOutcome} turns it into a value at the end.
 */
public final class FieldPath {
  /** Maximum length of a map key or a reason in a message: both may contain caller data. */
  private static final int QUOTED_MAX = 100;

  private final @Nullable FieldPath parent;
  private final String step;

  /** The index of a list's element, whose step is empty. */
  private final int index;

  private FieldPath(@Nullable FieldPath parent, String step, int index) {
    this.parent = parent;
    this.step = step;
    this.index = index;
  }

  /** Reads a message and throws a refusal if it is invalid. */
  @FunctionalInterface
  public interface Reading<T> {
    T read() throws RefusedException;
  }

  /** Reads one element of a repeated field. */
  @FunctionalInterface
  public interface ElementReader<P, T> {
    T read(P element, FieldPath path) throws RefusedException;
  }

  /** Decodes the bytes of a field. */
  @FunctionalInterface
  public interface Decoder<T> {
    T decode(Bytes bytes) throws FormatException;
  }

  /** Reads a message and returns its value or its refusal. */
  public static <T> Outcome<T> toOutcome(Reading<T> reading) {
    try {
      return Outcome.done(reading.read());
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  /** Creates the value of a whole message; a refusal names this field. See {@link #construct}. */
  public static <T> Outcome<T> toOutcome(String field, Supplier<T> constructor) {
    return toOutcome(() -> of(field).construct(constructor));
  }

  /** Returns the path of a top-level field. */
  public static FieldPath of(String field) {
    return new FieldPath(null, field, -1);
  }

  /** Returns the path of a field of the message at this path. */
  public FieldPath field(String name) {
    return new FieldPath(this, name, -1);
  }

  /** Returns the path of an element of the list at this path, counted from 0. */
  public FieldPath element(int index) {
    return new FieldPath(this, "", index);
  }

  /** Returns the path of an entry of the map at this path. */
  public FieldPath entry(String key) {
    return new FieldPath(this, "[" + truncate(key) + "]", -1);
  }

  RefusedException invalid(String reason) {
    return refused(RefusalCode.INVALID_REQUEST, reason);
  }

  /** Creates a refusal of the value at this path. */
  public RefusedException refused(RefusalCode code, String reason) {
    return Refusal.of(code, this + ": " + truncate(reason)).asException();
  }

  /** Creates a refusal of undecodable bytes: {@code NEWER_FORMAT} or {@code INVALID_REQUEST}. */
  RefusedException refused(FormatException exception) {
    boolean newer = exception.problem() == FormatException.Problem.NEWER_FORMAT;
    return refused(
        newer ? RefusalCode.NEWER_FORMAT : RefusalCode.INVALID_REQUEST,
        String.valueOf(exception.getMessage()));
  }

  /** Refuses the value at this path with {@code INVALID_REQUEST} unless a condition holds. */
  public void require(boolean condition, String reason) throws RefusedException {
    if (!condition) {
      throw invalid(reason);
    }
  }

  /** Refuses a field that only a later release supports. Ignoring it would deceive the caller. */
  public void requireUnset(boolean isUnset, String feature) throws RefusedException {
    if (!isUnset) {
      throw refused(RefusalCode.NOT_SUPPORTED, "this release does not support " + feature);
    }
  }

  /** Creates a value; an {@link IllegalArgumentException} of its constructor becomes a refusal. */
  public <T> T construct(Supplier<T> constructor) throws RefusedException {
    try {
      return constructor.get();
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  public Region region(String name) throws RefusedException {
    return construct(() -> new Region(name));
  }

  public NodeId node(String name) throws RefusedException {
    return construct(() -> new NodeId(name));
  }

  /** Reads an unsigned number of milliseconds. */
  public Duration millis(long unsigned) throws RefusedException {
    return Duration.ofMillis(nonNegative(unsigned));
  }

  /** Reads a timestamp of a hybrid clock. */
  public HlcTimestamp hlc(long packed) throws RefusedException {
    return construct(() -> new HlcTimestamp(packed));
  }

  /** Creates the value of a text field that may be empty; see {@link #construct}. */
  public <T> Optional<T> optional(String text, Function<String, T> constructor)
      throws RefusedException {
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(construct(() -> constructor.apply(text)));
  }

  /** Reads the elements of the repeated field at this path. */
  public <P, T> List<T> list(List<P> elements, ElementReader<P, T> reader) throws RefusedException {
    List<T> values = new ArrayList<>(elements.size());
    for (P element : elements) {
      values.add(reader.read(element, element(values.size())));
    }
    return values;
  }

  /**
   * Decodes the bytes at this path. Refuses with {@code NEWER_FORMAT} or {@code INVALID_REQUEST}.
   */
  public <T> T decode(ByteString bytes, Decoder<T> decoder) throws RefusedException {
    try {
      return decoder.decode(ProtoBytes.fromProto(bytes));
    } catch (FormatException e) {
      throw refused(e);
    }
  }

  /** Checks an unsigned 32-bit number, of which the model accepts at most 2^31 - 1. */
  public int nonNegative(int unsigned) throws RefusedException {
    require(unsigned >= 0, "too large");
    return unsigned;
  }

  /** Checks an unsigned 64-bit number, of which the model accepts at most 2^63 - 1. */
  public long nonNegative(long unsigned) throws RefusedException {
    require(unsigned >= 0, "too large");
    return unsigned;
  }

  /** Returns the constant with this number. */
  public <E extends Enum<E>> E enumConstant(E[] constants, ToIntFunction<E> numberOf, int number)
      throws RefusedException {
    Optional<E> constant =
        Arrays.stream(constants).filter(it -> numberOf.applyAsInt(it) == number).findAny();
    if (constant.isEmpty()) {
      throw invalid(number == 0 ? "missing" : "unknown value " + number);
    }
    return constant.get();
  }

  @Override
  public String toString() {
    if (step.isEmpty()) {
      return prefix() + "[" + index + "]";
    }
    return parent == null || step.startsWith("[") ? prefix() + step : prefix() + "." + step;
  }

  private String prefix() {
    return parent == null ? "" : parent.toString();
  }

  private static String truncate(String text) {
    return text.length() <= QUOTED_MAX ? text : text.substring(0, QUOTED_MAX) + "...";
  }
}
