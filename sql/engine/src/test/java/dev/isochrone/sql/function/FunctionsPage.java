package dev.isochrone.sql.function;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.WindowFunction;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.TestSession;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates {@code docs/sql/built-in-functions.md} from the overloads that an engine knows. This
 * class adds only what the engine does not record: the section of each name, and the calls that the
 * parser or the binder handles.
 */
final class FunctionsPage {
  /** Examples of the calls that have a syntax of their own, or that no overload declares. */
  static final List<String> SPECIAL_FORMS =
      List.of(
          "coalesce(NULL, 1), nullif(1, 2), greatest(1, 2), least(1, 2)",
          "current_date, current_timestamp, current_timestamp(3), localtime, localtimestamp",
          "current_user, current_role, session_user, user, current_catalog, current_schema",
          "extract(year FROM now())",
          "normalize('text', NFKC), 'text' IS NFC NORMALIZED",
          "overlay('text' PLACING 'n' FROM 1 FOR 1)",
          "pg_typeof(1)",
          "position('x' IN 'text')",
          "substring('text' FROM 2 FOR 3)",
          "trim(BOTH 't' FROM 'text')");

  /** Names that only a special form can call. */
  private static final Pattern OF_SPECIAL_FORMS =
      names(
          """
          current_(date|timestamp|user|role|catalog) localtime(stamp)? session_user user
          extract normalize position
          """);

  /** The engine calls the first three itself. The others exist, but fail when they run. */
  private static final Set<String> UNLISTED =
      Set.of(
          "isochrone_name_char",
          "isochrone_needed_trigrams",
          "isochrone_sequence",
          "pg_current_wal_lsn",
          "pg_lsn",
          "pg_wal_lsn_diff");

  private static final Pattern FUNCTION_NAME = Pattern.compile("[a-z_].*");
  private static final String AGGREGATES = "Aggregates";

  /**
   * A section of the page.
   *
   * @param text what stands between the heading and the table; may be empty
   */
  private record Section(String title, String text, Pattern names) {
    Section(String title, String text, String names) {
      this(title, text, FunctionsPage.names(names));
    }
  }

  /** A function belongs to the first section that matches its name. */
  private static final List<Section> SECTIONS =
      List.of(
          new Section(
              "Isochrone's own functions",
              """
              PostgreSQL lacks these functions. Other pages explain them:

              - `current_region`: the region of your connection, for example as the default of a [home column](overview.md)
              - `home_region`: [tenants](../developing/tenants.md)
              - `view_age` and `view_moment`: [materialized views](../developing/queries.md#materialized-views)
              - `isochrone_conflicts`, `isochrone_settle`, `isochrone_siblings` and `isochrone_keep_sibling`: [conflicts](../developing/conflicts.md)
              - `erase` and `erase_preview`: [erasure](../operating/erasure.md)
              - `create_subject` and `erase_subject`: [subjects](../operating/subjects.md)
              - `verify_indexes`, `repair_indexes` and `verify_foreign_keys`: [verification](../recovery/verify.md)
              - `verify_functions`: [functions](functions.md)
              - `isochrone_rights`: [roles](roles.md)
              """,
              """
              isochrone_.* (current|home)_region view_.* erase.* create_subject verify_.* repair_.*
              """),
          new Section(
              "Numbers",
              "",
              """
              abs a?(sin|cos|tan)h? atan2 cbrt ceil(ing)? cot degrees div exp factorial floor gcd
              lcm ln log(10)? mod pi pow(er)? radians random round (min_|trim_)?scale sign sqrt trunc
              width_bucket
              """),
          new Section(
              "Text",
              "",
              """
              ascii [blr]trim (char|character|bit|octet)_length chr concat(_ws)? format initcap
              is_normalized left length lower [lr]pad overlay quote_.* repeat replace reverse right
              split_part starts_with string_to_.* strpos substr(ing)? to_hex translate upper
              """),
          new Section("Patterns", "", "regexp_.* (like|similar_to)_escape"),
          new Section(
              "Bytes and bits",
              "Some functions in [Text](#text), such as `length` and `substring`, also take bytes.\n",
              "bit_count convert_(from|to) (de|en)code [gs]et_(bit|byte) md5 sha\\d+"),
          new Section(
              "Dates and times",
              "",
              """
              age (clock|statement|transaction)_timestamp date_.* isfinite justify_.* make_.* now
              timestamptz timezone
              """),
          new Section("Formatting", "", "to_(char|date|timestamp)"),
          new Section("UUIDs", "", "gen_random_uuid uuid.*"),
          new Section("Network addresses", "", "broadcast family host(mask)? (set_)?masklen net.*"),
          new Section(
              "Text search",
              "See [search](search.md) for the languages and indexes.\n",
              ".*ts(query|vector).* ts_.* get_current_ts_config numnode setweight strip"),
          new Section("JSON", "", "jsonb?_.* .*to_jsonb?"),
          new Section("Arrays and series", "", "array_.* cardinality generate_.* unnest"),
          new Section(
              "Sequences",
              "See [sequences](sequences.md) for the order of their values.\n",
              "(curr|last|next|set)val pg_get_serial_sequence pg_sequence_last_value"),
          new Section(
              "Advisory locks",
              "See [locks](../guarantees/locks.md) for their guarantees.\n",
              ".*advisory.*"),
          new Section(
              "Sessions and settings",
              "",
              """
              current_.* getdatabaseencoding set_config version
              pg_(backend_pid|blocking_pids|client_encoding|is_in_recovery|listening_channels)
              pg_(notify|sleep|stat_statements_reset|trigger_depth) pg_(cancel|terminate)_backend
              """),
          new Section("Privileges", "", "has_.* acl.* pg_has_role row_security_active"),
          new Section(
              "The catalog",
              "Tools such as psql and `pg_dump` call these functions. The catalog has [differences](differences.md#catalog) of its own.\n",
              "_?pg_.* .*_description format_type oidvectortypes to_reg.*"),
          new Section("Counting nulls", "", "num_(non)?nulls"));

  private FunctionsPage() {}

  static String text() {
    Map<String, List<Overload>> byTitle =
        TestSession.node(0).library().routines().overloads().stream()
            .filter(FunctionsPage::isListed)
            .collect(groupingBy(FunctionsPage::title));
    List<String> parts = new ArrayList<>(List.of(introduction()));
    for (Section section : SECTIONS) {
      parts.add("## " + section.title() + "\n");
      if (!section.text().isEmpty()) {
        parts.add(section.text());
      }
      parts.add(table(byTitle.getOrDefault(section.title(), List.of())));
    }
    parts.add("## " + AGGREGATES + "\n");
    parts.add(table(byTitle.getOrDefault(AGGREGATES, List.of())));
    parts.add(windowFunctions());
    parts.add(
        """
        ## Extensions

        These functions need `CREATE EXTENSION` with the name in their heading. [Collations and extensions](text.md#extensions) lists the differences
        from PostgreSQL's extensions.
        """);
    for (Extension extension : Extension.values()) {
      List<Overload> overloads = byTitle.get(extension.sqlName());
      if (overloads != null) {
        parts.add("### " + extension.sqlName() + "\n");
        parts.add(table(overloads));
      }
    }
    return String.join("\n", parts);
  }

  private static String introduction() {
    return """
    # Built-in functions

    This page lists the functions that Isochrone has, with the types of their arguments and results. It is generated from the SQL engine.
    A function with a name of PostgreSQL does what PostgreSQL's manual says, apart from the [differences](differences.md). PostgreSQL's other
    functions fail, most of them with `0A000`. Operators are not listed. To write your own, see [functions](functions.md).

    - Types have their short names: `int4` is `integer`, `float8` is `double precision`, and `bpchar` is `character`.
    - `...` follows an argument that you can repeat.
    - `setof` marks a function that returns rows. Several columns stand in parentheses.

    ## Special forms

    These calls have a syntax of their own, or take values of any type. Each line is an example:

    ```sql
    %s```
    """
        .formatted(SPECIAL_FORMS.stream().map(form -> "SELECT " + form + ";\n").collect(joining()));
  }

  private static Pattern names(String separatedBySpaces) {
    return Pattern.compile(separatedBySpaces.strip().replaceAll("\\s+", "|"));
  }

  private static boolean isListed(Overload overload) {
    String name = overload.signature().name();
    return FUNCTION_NAME.matcher(name).matches()
        && !OF_SPECIAL_FORMS.matcher(name).matches()
        && !UNLISTED.contains(name)
        && !isLacking(overload);
  }

  /** An overload from {@link Overloads#lacking} has no body. */
  private static boolean isLacking(Overload overload) {
    try {
      var _ = overload.body().apply(List.of());
      return false;
    } catch (SqlException notSupported) {
      return true;
    }
  }

  private static String title(Overload overload) {
    String name = overload.signature().name();
    if (name.contains(".")) {
      return name.substring(0, name.indexOf('.'));
    } else if (overload.signature().parameters().stream().anyMatch(each -> each.is(Types.CITEXT))) {
      return Extension.CITEXT.sqlName();
    } else if (overload.kind() == Overload.Kind.AGGREGATE) {
      return AGGREGATES;
    }
    return SECTIONS.stream()
        .filter(section -> section.names().matcher(name).matches())
        .findFirst()
        .orElseThrow(() -> new AssertionError("add " + name + " to a section of FunctionsPage"))
        .title();
  }

  private static String table(List<Overload> overloads) {
    return table(
        overloads.stream()
            .sorted(Comparator.comparing(FunctionsPage::signature))
            .collect(
                groupingBy(
                    overload -> overload.signature().name().replaceFirst(".*\\.", ""),
                    mapping(overload -> "`" + signature(overload) + "`", joining("<br>")))));
  }

  private static String table(Map<String, String> signaturesByName) {
    return new TreeMap<>(signaturesByName)
        .entrySet().stream()
            .map(row -> "| `%s` | %s |\n".formatted(row.getKey(), row.getValue()))
            .collect(joining("", "| function | arguments and result |\n|---|---|\n", ""));
  }

  private static String signature(Overload overload) {
    Signature signature = overload.signature();
    List<String> types = signature.parameters().stream().map(FunctionsPage::name).toList();
    String arguments = "(" + String.join(", ", types) + (signature.isVariadic() ? "...)" : ")");
    if (Expr.Call.ORDERED_SETS.contains(signature.name())) {
      arguments =
          "(%s) WITHIN GROUP (ORDER BY %s)"
              .formatted(String.join(", ", types.subList(0, types.size() - 1)), types.getLast());
    } else if (overload.kind() == Overload.Kind.AGGREGATE && types.isEmpty()) {
      arguments = "(*)";
    }
    String setOf = overload.kind() == Overload.Kind.GENERATOR ? "setof " : "";
    return arguments + " → " + setOf + name(signature.result());
  }

  private static String name(Parameter parameter) {
    return switch (parameter) {
      case Parameter.Pseudo pseudo -> Ascii.toLowerCase(pseudo.name());
      case Parameter.Concrete concrete -> name(concrete.type());
    };
  }

  private static String name(Type type) {
    Optional<Type> element = type.element().filter(any -> type.name().startsWith("_"));
    if (element.isPresent()) {
      return name(element.get()) + "[]";
    } else if (!type.fields().isEmpty()) {
      return type.fields().stream()
          .map(field -> field.name() + " " + name(field.type()))
          .collect(joining(", ", "(", ")"));
    }
    return type.name().equals("char") ? "\"char\"" : type.name();
  }

  private static String windowFunctions() {
    Map<String, String> rows = new TreeMap<>();
    for (WindowFunction function : WindowFunction.values()) {
      rows.put(
          Ascii.toLowerCase(function.name()),
          signatures(function).map(each -> "`" + each + "`").collect(joining("<br>")));
    }
    return """
    ## Window functions

    These functions need `OVER`. The aggregates without `WITHIN GROUP` also work with `OVER`.

    """
        + table(rows);
  }

  /** The binder checks the arguments of window functions in code, so no overload declares them. */
  private static Stream<String> signatures(WindowFunction function) {
    return switch (function) {
      case ROW_NUMBER, RANK, DENSE_RANK -> Stream.of("() → int8");
      case PERCENT_RANK, CUME_DIST -> Stream.of("() → float8");
      case NTILE -> Stream.of("(int4) → int4");
      case FIRST_VALUE, LAST_VALUE -> Stream.of("(anyelement) → anyelement");
      case NTH_VALUE -> Stream.of("(anyelement, int4) → anyelement");
      case LAG, LEAD ->
          Stream.of(
              "(anyelement) → anyelement",
              "(anyelement, int4) → anyelement",
              "(anycompatible, int4, anycompatible) → anycompatible");
    };
  }
}
