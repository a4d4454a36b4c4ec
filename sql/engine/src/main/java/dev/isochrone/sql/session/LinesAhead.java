package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNull;

import com.google.common.util.concurrent.Futures;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.fragment.Surroundings;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.type.Type;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines of a long {@code COPY FROM} ahead, so that another thread parses their fields
 * while the session inserts earlier rows. The session parses a field itself if that thread has
 * failed on it, and so meets all errors in the order of the lines. Not thread-safe.
 */
final class LinesAhead {
  private static final int CHUNK_LINES_MAX = 1_000;
  private static final int CHUNK_BYTES_MAX = 256 << 10;

  /**
   * The fields of a line.
   *
   * @param bytes its size in the data
   * @param values of the fields that are parsed; null for the others
   */
  record Line(List<@Nullable String> fields, int bytes, List<@Nullable Object> values) {
    Line(List<@Nullable String> fields, int bytes) {
      this(fields, bytes, Arrays.asList(new Object[fields.size()]));
    }
  }

  /**
   * Consecutive lines, with the settings under which they are parsed. The task {@code parsing}
   * returns false if a field has failed.
   */
  private record Chunk(Queue<Line> lines, Surroundings parsedIn, FutureTask<Boolean> parsing) {}

  private final Supplier<Optional<Line>> source;
  private final List<Type> types;
  private final Context context;
  private Chunk present;
  private Chunk coming;
  private boolean hasEnded;

  /** An error in reading the data. It is thrown after all lines before it were returned. */
  private @Nullable SqlException failure;

  LinesAhead(Supplier<Optional<Line>> source, List<Type> types, Context context) {
    this.source = source;
    this.types = types;
    this.context = context;
    this.present = read();
    this.coming = read();
  }

  /** Returns the next line, or empty at the end of the data. */
  Optional<Line> next() {
    if (present.lines().isEmpty()) {
      present = coming;
      coming = read();
    }
    // Parses the chunk on this thread. If the other thread has begun the task, this does nothing.
    present.parsing().run();
    boolean isParsed = requireNonNull(Futures.getUnchecked(present.parsing()));
    Line line = present.lines().poll();
    if (line == null && failure != null) {
      throw failure;
    }
    // Returns the line without its parsed values if parsing has failed, or if a trigger or default
    // has changed the settings since.
    return Optional.ofNullable(
        (line == null || (isParsed && present.parsedIn().hasSettingsOf(context)))
            ? line
            : new Line(line.fields(), line.bytes()));
  }

  private Chunk read() {
    Queue<Line> lines = new ArrayDeque<>();
    try {
      for (int bytes = 0;
          !hasEnded && bytes < CHUNK_BYTES_MAX && lines.size() < CHUNK_LINES_MAX; ) {
        Optional<Line> line = source.get();
        hasEnded = line.isEmpty();
        line.ifPresent(lines::add);
        bytes += line.map(Line::bytes).orElse(0);
      }
    } catch (SqlException e) {
      failure = e;
      hasEnded = true;
    }
    Surroundings settings = Surroundings.of(context);
    FutureTask<Boolean> parsing = new FutureTask<>(() -> parse(lines, settings));
    context.store().offer(parsing);
    return new Chunk(lines, settings, parsing);
  }

  private boolean parse(Queue<Line> lines, Surroundings settings) {
    try {
      for (Line line : lines) {
        for (int i = 0; i < line.fields().size() && i < types.size(); i++) {
          String text = line.fields().get(i);
          line.values().set(i, text == null ? null : types.get(i).parse(text, settings));
        }
      }
      return true;
    } catch (SqlException | StackOverflowError e) {
      return false;
    }
  }
}
