package dev.isochrone.sql.ddl;

import com.google.common.base.Ascii;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.AddOn;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Collations;
import dev.isochrone.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates and finds collations and extensions. Each is stored as a table without rows, whose name
 * begins with {@code sql_collation_} or {@code sql_extension_}. Only built-in extensions can be
 * created, and {@code plpgsql} always exists. An {@code Edit} is the running DDL statement, with
 * its draft of the schema.
 */
final class AddOns {
  private static final Set<String> OPTIONS =
      Set.of("locale", "lc_collate", "lc_ctype", "provider", "deterministic");

  private AddOns() {}

  static void create(Edit edit, Definition.CreateExtension create) {
    String name = create.name().name();
    Extension extension =
        Extension.named(name)
            .orElseThrow(() ->
                SqlException.notSupported("the extension \"" + name + "\"")
                    .withHint("The view pg_available_extensions lists those that are built in."));
    if (extension == Extension.PLPGSQL || edit.schema().extension(extension).isPresent()) {
      edit.skipIf(
          create.ifNotExists(),
          SqlState.DUPLICATE_OBJECT.error("extension \"%s\" already exists", name));
      return;
    } else if (!create.version().stream().allMatch(extension.version()::equals)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "extension \"%s\" has only the version %s", name, extension.version());
    }
    FormatChecks.require(edit.store(), extension.feature(), "the extension \"" + name + "\"");
    String schema = edit.namespaceFor(create.name()).name();
    extension.types().forEach(type -> UserTypes.checkFree(edit, schema, type.name()));
    SqlObject object = store(edit, schema, "sql_extension_", name, extension);
    edit.put(object.spec(), object.definition().withComment(0, Optional.of(extension.comment())));
  }

  static void create(Edit edit, Definition.CreateCollation create) {
    String schema = edit.namespaceFor(create.name()).name();
    String name = create.name().name();
    Collation rules =
        create
            .from()
            .map(from ->
                edit.resolver()
                    .collation(from)
                    .orElseThrow(() -> Resolver.undefinedCollation(from)))
            .orElseGet(() -> rules(edit, create.options()));
    if (rules.isDefault()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error("collation \"default\" cannot be copied");
    } else if (edit.schema().collationObject(schema, name).isPresent()) {
      edit.skipIf(
          create.ifNotExists(),
          SqlState.DUPLICATE_OBJECT.error("collation \"%s\" already exists", name));
    } else {
      store(edit, schema, "sql_collation_", name, new AddOn.OfCollation(rules.named(schema, name)));
    }
  }

  private static Collation rules(Edit edit, List<Option> options) {
    Map<String, String> values = new HashMap<>();
    for (Option option : options) {
      if (!OPTIONS.contains(option.name()) || values.put(option.name(), option.value()) != null) {
        throw SqlState.SYNTAX_ERROR
            .error("collation attribute \"%s\" is unknown or repeated", option.name())
            .at(option.at());
      }
    }
    String locale = values.getOrDefault("locale", values.get("lc_collate"));
    if (locale == null) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error("parameter \"locale\" must be specified");
    } else if (Stream.of("lc_collate", "lc_ctype")
        .anyMatch(part -> !locale.equals(values.getOrDefault(part, locale)))) {
      throw SqlException.notSupported("a collation whose LC_COLLATE and LC_CTYPE differ");
    }
    return Collations.of(
        locale,
        isIcu(values.getOrDefault("provider", "libc")),
        (Boolean) Types.BOOL.parse(values.getOrDefault("deterministic", "true"), edit.context()));
  }

  static boolean isIcu(String provider) {
    if (!provider.matches("(?i)icu|libc")) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "unrecognized collation provider: %s", provider);
    }
    return Ascii.equalsIgnoreCase(provider, "icu");
  }

  @CanIgnoreReturnValue
  private static SqlObject store(Edit edit, String schema, String prefix, String name, AddOn body) {
    if (!edit.store().isOn(FormatFeature.SQL_OBJECTS)) {
      throw FormatChecks.notSupported(edit.store().hasControllers(), "collations and extensions");
    } else if (schema.equals(QualifiedName.TEMPORARY)) {
      throw SqlException.notSupported("temporary collations and extensions");
    }
    return edit.createWithoutRows(edit.storedName(schema, prefix + name), name, body);
  }

  static boolean has(Definition.Kind kind) {
    return kind == Definition.Kind.COLLATION || kind == Definition.Kind.EXTENSION;
  }

  /** Throws if the object is missing, unless {@code maySkip}. */
  static Optional<SqlObject> find(
      Edit edit, Definition.Kind kind, QualifiedName name, boolean maySkip) {
    boolean isExtension = kind == Definition.Kind.EXTENSION;
    Optional<SqlObject> found =
        isExtension
            ? Extension.named(name.name()).flatMap(edit.schema()::extension)
            : edit.resolver()
                .collation(name)
                .flatMap(own -> edit.schema().collationObject(own.schema(), own.name()));
    if (found.isEmpty()) {
      if (isExtension
          ? name.name().equals(Extension.PLPGSQL.sqlName())
          : edit.resolver().collation(name).isPresent()) {
        throw SqlException.notSupported(
            "changing or dropping the built-in " + Edit.word(kind) + " " + name);
      }
      edit.skipIf(
          maySkip,
          SqlState.UNDEFINED_OBJECT.error("%s \"%s\" does not exist", Edit.word(kind), name));
    }
    return found;
  }

  static void comment(Edit edit, Definition.Comment comment) {
    // Older dumps repeat the comment that plpgsql has anyway. That statement is ignored.
    if (!comment.name().name().equals(Extension.PLPGSQL.sqlName())
        || !comment.text().equals(Optional.of(Extension.PLPGSQL.comment()))) {
      SqlObject object =
          find(edit, comment.kind(), comment.name(), /* maySkip= */ false).orElseThrow();
      edit.put(object.spec(), object.definition().withComment(0, comment.text()));
    }
  }
}
