package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.search.Analyzer;
import dev.isochrone.sql.search.Headline;
import dev.isochrone.sql.search.QueryMatch;
import dev.isochrone.sql.search.Ranking;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SearchConfigs;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Operator;
import dev.isochrone.sql.type.TsVector;
import dev.isochrone.sql.type.Types;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The functions and operators of text search. {@code overloads.lacking} declares a form that only
 * PostgreSQL has, so that its calls fail as not supported.
 */
public final class SearchFunctions {
  public static final String SETTING = "default_text_search_config";

  private SearchFunctions() {}

  static void define(Overloads overloads) {
    defineAnalysis(
        overloads, "regconfig, ", call -> new Analyzer(call.integer(0), call.environment()));
    defineVectors(overloads);
    overloads.scalar("@@(tsvector, tsquery) bool", call -> matches(call, call.get(0), call.get(1)));
    overloads.scalar("@@(tsquery, tsvector) bool", call -> matches(call, call.get(1), call.get(0)));
    overloads.add(
        "&&(tsquery, tsquery) tsquery", (TsQuery a, TsQuery b) -> a.join(Operator.AND, 0, b));
    overloads.add(
        "||(tsquery, tsquery) tsquery", (TsQuery a, TsQuery b) -> a.join(Operator.OR, 0, b));
    for (String name : List.of("<->", "tsquery_phrase")) {
      overloads.add(
          name + "(tsquery, tsquery) tsquery",
          (TsQuery a, TsQuery b) -> a.join(Operator.PHRASE, 1, b));
    }
    overloads.add(
        "tsquery_phrase(tsquery, tsquery, int4) tsquery",
        (TsQuery a, TsQuery b, Long distance) -> a.join(Operator.PHRASE, distance.intValue(), b));
    overloads.add("!!(tsquery) tsquery", (TsQuery query) -> query.negate());
    overloads.add("numnode(tsquery) int4", (TsQuery query) -> (long) query.size());
    for (String start : List.of("(", "(float4[], ")) {
      for (String end : List.of("tsvector, tsquery) float4", "tsvector, tsquery, int4) float4")) {
        overloads.scalar("ts_rank" + start + end, call -> ranking(call).byFrequency());
        overloads.scalar("ts_rank_cd" + start + end, call -> ranking(call).byCoverDensity());
      }
    }
  }

  /** Defines the forms that need the session's {@link #SETTING}. */
  public static void defineForSession(Overloads overloads, Function<FunctionCall, String> setting) {
    Function<FunctionCall, Long> config = setting.andThen(SearchConfigs::oidOf);
    Function<FunctionCall, Analyzer> analyzer =
        call -> new Analyzer(config.apply(call), call.environment());
    Function<FunctionCall, TsVector> document =
        call -> analyzer.apply(call).vector(List.of(call.text(0)));
    defineAnalysis(overloads, "", analyzer);
    overloads.scalar("get_current_ts_config() regconfig", config::apply);
    overloads.scalar(
        "@@(text, tsquery) bool", call -> matches(call, document.apply(call), call.get(1)));
    overloads.scalar(
        "@@(text, text) bool",
        call ->
            matches(
                call, document.apply(call), analyzer.apply(call).join(call.text(1), Operator.AND)));
  }

  /**
   * Defines the functions that turn text into lexemes under a text search configuration.
   *
   * @param config the first parameter in their signatures, or empty for the forms that use the
   *     session's configuration
   */
  private static void defineAnalysis(
      Overloads overloads, String config, Function<FunctionCall, Analyzer> analyzer) {
    int at = config.isEmpty() ? 0 : 1;
    String toQuery = "to_tsquery(" + config + "text) tsquery";
    overloads.scalar(toQuery, call -> analyzer.apply(call).query(call.text(at)));
    overloads.scalar(
        "plain" + toQuery, call -> analyzer.apply(call).join(call.text(at), Operator.AND));
    overloads.scalar(
        "phrase" + toQuery, call -> analyzer.apply(call).join(call.text(at), Operator.PHRASE));
    overloads.scalar("websearch_" + toQuery, call -> analyzer.apply(call).webQuery(call.text(at)));
    overloads.scalar(
        "to_tsvector(" + config + "text) tsvector",
        call -> analyzer.apply(call).vector(List.of(call.text(at))));
    overloads.scalar(
        "to_tsvector(" + config + "jsonb) tsvector",
        call -> analyzer.apply(call).vector(strings(call.get(at)).toList()));
    overloads.lacking("to_tsvector(" + config + "json)");
    for (String options : List.of("", ", text")) {
      overloads.lacking("ts_headline(" + config + "jsonb, tsquery" + options + ")");
      overloads.scalar(
          "ts_headline(" + config + "text, tsquery" + options + ") text",
          call -> {
            List<String> pieces =
                Headline.of(
                    analyzer.apply(call),
                    call.text(at),
                    call.get(at + 1),
                    options.isEmpty() ? "" : call.text(at + 2),
                    call.environment());
            return Texts.join("", pieces.stream());
          });
    }
  }

  private static void defineVectors(Overloads overloads) {
    overloads.add("||(tsvector, tsvector) tsvector", (TsVector a, TsVector b) -> a.concat(b));
    overloads.add("length(tsvector) int4", (TsVector vector) -> (long) vector.lexemes().size());
    overloads.add(
        "strip(tsvector) tsvector",
        (TsVector vector) -> vector.withOccurrences(all -> IntStream.empty()));
    overloads.add("setweight(tsvector, char) tsvector", SearchFunctions::setWeight);
    overloads.lacking("setweight(tsvector, char, text[])");
    overloads.lacking("unnest(tsvector)");
    overloads.add(
        "tsvector_to_array(tsvector) text[]",
        (TsVector vector) -> SqlArray.of(vector.lexemes().keySet().asList()));
    overloads.add("array_to_tsvector(text[]) tsvector", SearchFunctions::fromArray);
  }

  private static boolean matches(FunctionCall call, TsVector vector, TsQuery query) {
    return QueryMatch.of(vector, call.environment()).test(query);
  }

  private static Stream<String> strings(Json json) {
    if (json instanceof Json.Struct struct) {
      return struct.members().values().stream().flatMap(SearchFunctions::strings);
    } else if (json instanceof Json.Array array) {
      return array.elements().stream().flatMap(SearchFunctions::strings);
    }
    return json instanceof Json.Text text ? Stream.of(text.value()) : Stream.empty();
  }

  private static TsVector setWeight(TsVector vector, String letter) {
    int weight = letter.isEmpty() ? -1 : TsVector.WEIGHTS.indexOf(Ascii.toUpperCase(letter));
    if (weight < 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("a weight is A, B, C or D");
    }
    return vector.withOccurrences(
        all -> all.map(each -> TsVector.occurrence(TsVector.position(each), weight)));
  }

  private static TsVector fromArray(SqlArray words) {
    TsVector.Builder vector = new TsVector.Builder(0);
    words.elements().forEach(word -> vector.add((String) notNull(word)));
    return vector.build();
  }

  private static Ranking ranking(FunctionCall call) {
    int at = call.type(0).is(Types.TSVECTOR) ? 0 : 1;
    return new Ranking(
        at == 0 ? Ranking.DEFAULT_WEIGHTS : weights(call.get(0)),
        call.get(at),
        call.get(at + 1),
        call.size() > at + 2 ? call.integer(at + 2) : 0,
        call.environment());
  }

  /** A negative weight stands for its default. */
  private static List<Float> weights(SqlArray given) {
    if (given.size() < Ranking.DEFAULT_WEIGHTS.size()) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("array of weight is too short");
    }
    List<Float> weights =
        Streams.zip(
                given.elements().stream().map(each -> (Float) notNull(each)),
                Ranking.DEFAULT_WEIGHTS.stream(),
                (own, initial) -> own >= 0 ? own : initial)
            .toList();
    if (Collections.max(weights) > 1) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("weight out of range");
    }
    return weights;
  }

  private static Object notNull(@Nullable Object element) {
    if (element == null) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("the array must not contain nulls");
    }
    return element;
  }
}
