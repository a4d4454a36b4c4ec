package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the windows after {@code OVER} and in the {@code WINDOW} clause. */
final class WindowParser {
  private static final Set<String> UNITS = Set.of("rows", "range", "groups");

  private WindowParser() {}

  static Window over(Tokens in) {
    return in.is("(")
        ? window(in)
        : new Window(in.at(), Optional.of(in.name()), true, List.of(), List.of(), Optional.empty());
  }

  /** The windows of a {@code WINDOW} clause in their order, or none. */
  static Map<String, Window> clause(Tokens in) {
    if (!in.accept("window")) {
      return Map.of();
    }
    Map<String, Window> windows = new LinkedHashMap<>();
    do {
      String name = in.name();
      in.expect("as");
      Window window = window(in);
      if (windows.put(name, window) != null) {
        throw SqlState.WINDOWING_ERROR
            .error("window \"%s\" is already defined", name)
            .at(window.at());
      }
    } while (in.accept(","));
    return windows;
  }

  private static Window window(Tokens in) {
    int at = in.at();
    in.expect("(");
    boolean hasBase = in.peek().isName() && !in.is("partition") && !isFrame(in);
    Optional<String> base = hasBase ? Optional.of(in.name()) : Optional.empty();
    List<Expr> partitionBy =
        in.accept("partition", "by") ? in.list(ExprParser::expression) : List.of();
    List<Query.SortKey> orderBy = QueryParser.orderBy(in);
    Optional<Window.Frame> frame = isFrame(in) ? Optional.of(frame(in)) : Optional.empty();
    in.expect(")");
    return new Window(at, base, false, partitionBy, orderBy, frame);
  }

  private static boolean isFrame(Tokens in) {
    return UNITS.contains(in.peek().key());
  }

  private static Window.Frame frame(Tokens in) {
    Window.Unit unit = Window.Unit.valueOf(Ascii.toUpperCase(in.next().text()));
    boolean hasEnd = in.accept("between");
    int at = in.at();
    Window.Bound start = bound(in);
    Window.Bound end = new Window.Bound(Window.Bound.Kind.CURRENT_ROW, Optional.empty());
    if (hasEnd) {
      in.expect("and");
      end = bound(in);
    }
    if (start.kind() == Window.Bound.Kind.UNBOUNDED_FOLLOWING) {
      throw SqlState.WINDOWING_ERROR.error("frame start cannot be UNBOUNDED FOLLOWING").at(at);
    }
    if (end.kind() == Window.Bound.Kind.UNBOUNDED_PRECEDING) {
      throw SqlState.WINDOWING_ERROR.error("frame end cannot be UNBOUNDED PRECEDING").at(at);
    }
    if (start.kind().compareTo(end.kind()) > 0) {
      throw SqlState.WINDOWING_ERROR.error("frame cannot end before it starts").at(at);
    }
    return new Window.Frame(unit, start, end, exclusion(in));
  }

  private static Window.Exclusion exclusion(Tokens in) {
    if (!in.accept("exclude") || in.accept("no", "others")) {
      return Window.Exclusion.NO_OTHERS;
    } else if (in.accept("current", "row")) {
      return Window.Exclusion.CURRENT_ROW;
    } else if (in.accept("group")) {
      return Window.Exclusion.GROUP;
    }
    in.expect("ties");
    return Window.Exclusion.TIES;
  }

  private static Window.Bound bound(Tokens in) {
    if (in.accept("current", "row")) {
      return new Window.Bound(Window.Bound.Kind.CURRENT_ROW, Optional.empty());
    }
    Optional<Expr> offset =
        in.accept("unbounded") ? Optional.empty() : Optional.of(ExprParser.expression(in));
    if (in.accept("preceding")) {
      return new Window.Bound(
          offset.isEmpty() ? Window.Bound.Kind.UNBOUNDED_PRECEDING : Window.Bound.Kind.PRECEDING,
          offset);
    }
    in.expect("following");
    return new Window.Bound(
        offset.isEmpty() ? Window.Bound.Kind.UNBOUNDED_FOLLOWING : Window.Bound.Kind.FOLLOWING,
        offset);
  }
}
