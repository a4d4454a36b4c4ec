package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses {@code ALTER}. */
final class AlterParser {
  /**
   * The first words of the actions that PostgreSQL has for a relation or column. An unknown action
   * with such a word fails as not supported, and any other as a syntax error.
   */
  private static final Set<String> ACTIONS =
      Set.copyOf(
          Keywords.words(
              """
              add alter attach cluster depends detach disable drop enable force inherit no not of
              options rename replica reset restart set validate
              """));

  private AlterParser() {}

  static Definition alter(Tokens in, Definition.Kind kind) {
    boolean ifExists = in.accept("if", "exists");
    QualifiedName name = DefinitionParser.name(in, kind);
    if (kind == Definition.Kind.EXTENSION
        || (kind == Definition.Kind.COLLATION && !in.is("owner"))) {
      throw in.notSupported("ALTER " + kind);
    }
    if ((kind == Definition.Kind.TABLE || kind == Definition.Kind.INDEX)
        && PartitionParser.isAction(in)) {
      return new Definition.Alter(kind, name, ifExists, List.of(PartitionParser.action(in, kind)));
    }
    if (in.accept("rename", "to")) {
      return new Definition.Alter(kind, name, ifExists, List.of(new Alteration.Rename(in.name())));
    }
    if (kind != Definition.Kind.SCHEMA
        && kind != Definition.Kind.INDEX
        && in.accept("set", "schema")) {
      return new Definition.Alter(
          kind, name, ifExists, List.of(new Alteration.SetSchema(in.name())));
    }
    if (kind == Definition.Kind.TYPE && in.accept("rename", "value")) {
      String label = in.string();
      in.expect("to");
      return new Definition.Alter(
          kind, name, ifExists, List.of(new Alteration.RenameLabel(label, in.string())));
    }
    if ((kind == Definition.Kind.VIEW || kind == Definition.Kind.MATERIALIZED_VIEW)
        && in.accept("rename")) {
      return new Definition.Alter(kind, name, ifExists, List.of(rename(in)));
    }
    if (kind == Definition.Kind.TABLE) {
      return new Definition.Alter(
          kind, name, ifExists, in.accept("rename") ? List.of(rename(in)) : actions(in));
    }
    if (in.is("owner")
        || ((kind == Definition.Kind.SEQUENCE || kind == Definition.Kind.VIEW)
            && in.is("set")
            && in.peek(1).is("("))) {
      return new Definition.Alter(kind, name, ifExists, List.of(action(in)));
    }
    if (kind == Definition.Kind.INDEX) {
      return new Definition.Alter(
          kind,
          name,
          ifExists,
          List.of(TuningParser.ofIndex(in).orElseThrow(() -> otherAction(in, "ALTER INDEX"))));
    }
    if (kind == Definition.Kind.DOMAIN) {
      return new Definition.AlterDomain(name, domainAction(in));
    }
    if (kind == Definition.Kind.TYPE && in.accept("add", "value")) {
      return addLabel(in, name);
    }
    if (kind == Definition.Kind.TYPE && in.is("alter", "attribute")) {
      return new Definition.SetAttributeTypes(name, in.list(AlterParser::attributeType));
    }
    if (kind == Definition.Kind.SEQUENCE && !in.is("set") && !in.isAtEndOfStatement()) {
      return new Definition.AlterSequence(name, ifExists, SequenceParser.options(in));
    }
    throw otherAction(in, "ALTER " + kind);
  }

  private static Definition addLabel(Tokens in, QualifiedName type) {
    boolean ifNotExists = in.accept("if", "not", "exists");
    String label = in.string();
    boolean isBefore = in.is("before");
    return new Definition.AddLabel(
        type,
        ifNotExists,
        label,
        in.after(isBefore ? "before" : "after", Tokens::string),
        isBefore);
  }

  private static Definition.Attribute attributeType(Tokens in) {
    if (!in.accept("alter", "attribute")) {
      throw otherAction(in, "ALTER TYPE");
    }
    String name = in.name();
    in.accept("set", "data");
    in.expect("type");
    return new Definition.Attribute(name, TypeParser.type(in).collated(TableParser.collation(in)));
  }

  /** Reads an action of {@code ALTER DOMAIN} as the same action on a column named {@code value}. */
  private static Alteration domainAction(Tokens in) {
    if (in.accept("add")) {
      return TableParser.constraint(in);
    } else if (in.peek(1).is("constraint")) {
      return in.accept("rename") ? rename(in) : action(in);
    }
    return alterColumn(in, "value");
  }

  private static Alteration rename(Tokens in) {
    boolean isConstraint = !in.accept("column") && in.accept("constraint");
    String name = in.name();
    in.expect("to");
    return isConstraint
        ? new Alteration.RenameConstraint(name, in.name())
        : new Alteration.RenameColumn(name, in.name());
  }

  private static List<Alteration> actions(Tokens in) {
    List<Alteration> actions = in.list(AlterParser::action);
    List<Option> placement = in.placement();
    if (!placement.isEmpty()) {
      actions.add(new Alteration.SetOptions(placement));
    }
    return actions;
  }

  private static Alteration action(Tokens in) {
    if (in.accept("add")) {
      return add(in);
    }
    if (in.accept("drop")) {
      return drop(in);
    }
    if (in.accept("alter", "constraint")) {
      return new Alteration.AlterConstraint(in.name(), TableParser.deferral(in));
    }
    if (in.accept("alter")) {
      in.accept("column");
      return alterColumn(in, in.name());
    }
    if (TriggerParser.isAction(in)) {
      return TriggerParser.action(in);
    }
    if (in.accept("validate", "constraint")) {
      return new Alteration.ValidateConstraint(in.name());
    }
    if (in.accept("owner", "to")) {
      return new Alteration.SetOwner(AccessParser.role(in));
    }
    if (in.is("enable", "row")
        || in.is("disable", "row")
        || in.is("force")
        || in.is("no", "force")) {
      boolean isOn = !in.accept("no") && !in.is("disable");
      boolean isForOwner = in.next().is("force");
      in.expect("row", "level", "security");
      return new Alteration.SetRowSecurity(isForOwner, isOn);
    }
    if ((in.peek(1).is("logged") || in.peek(1).is("unlogged")) && in.accept("set")) {
      return new Alteration.SetOptions(TableParser.unlogged(in, in.next().is("unlogged")));
    }
    if (in.peek(1).is("(") && in.accept("set")) {
      return new Alteration.SetOptions(in.listInParentheses(TableParser::option));
    }
    return TuningParser.ofTable(in).orElseThrow(() -> otherAction(in, "ALTER TABLE"));
  }

  private static Alteration add(Tokens in) {
    int skipped = in.is("constraint") ? 2 : 0;
    boolean isPrimary = in.peek(skipped).is("primary");
    if ((isPrimary || in.peek(skipped).is("unique"))
        && in.peek(skipped + (isPrimary ? 2 : 1)).is("using")) {
      Optional<String> name = in.after("constraint", Tokens::name);
      in.require(in.accept("primary", "key") || in.accept("unique"));
      in.expect("using", "index");
      String index = in.name();
      if (TableParser.deferral(in).isDeferrable()) {
        throw in.notSupported("a deferrable constraint with USING INDEX");
      }
      return new Alteration.AdoptIndex(name, index, isPrimary);
    }
    if (!in.accept("column") && TableParser.isConstraint(in)) {
      return TableParser.constraint(in);
    }
    boolean ifNotExists = in.accept("if", "not", "exists");
    List<Constraint> constraints = new ArrayList<>();
    return new Alteration.AddColumn(TableParser.column(in, constraints), constraints, ifNotExists);
  }

  private static Alteration drop(Tokens in) {
    boolean isConstraint = !in.accept("column") && in.accept("constraint");
    boolean ifExists = in.accept("if", "exists");
    String name = in.name();
    boolean isCascade = DefinitionParser.isCascade(in);
    return isConstraint
        ? new Alteration.DropConstraint(name, ifExists, isCascade)
        : new Alteration.DropColumn(name, ifExists, isCascade);
  }

  private static Alteration alterColumn(Tokens in, String column) {
    if (in.accept("set", "default")) {
      return new Alteration.SetDefault(
          column, Optional.of(TableParser.source(in, ExprParser::expression)));
    }
    if (in.accept("drop", "default")) {
      return new Alteration.SetDefault(column, Optional.empty());
    }
    if (in.accept("add", "generated")) {
      return new Alteration.AddIdentity(
          column, SequenceParser.generation(in), SequenceParser.identity(in));
    } else if (SequenceParser.changesIdentity(in)) {
      return SequenceParser.setIdentity(in, column);
    } else if (in.accept("drop", "identity")) {
      return new Alteration.DropIdentity(column, in.accept("if", "exists"));
    } else if (in.accept("drop", "expression")) {
      return new Alteration.DropExpression(column, in.accept("if", "exists"));
    }
    Optional<Alteration> tune = TuningParser.ofColumn(in, column);
    if (tune.isPresent()) {
      return tune.get();
    }
    boolean isSet = in.is("set");
    if (in.accept(isSet ? "set" : "drop", "not", "null")) {
      return new Alteration.SetNotNull(column, isSet);
    }
    if (!in.accept("type") && !in.accept("set", "data", "type")) {
      throw otherAction(in, "ALTER COLUMN");
    }
    TypeName type = TypeParser.type(in).collated(TableParser.collation(in));
    return new Alteration.SetType(
        column, type, in.after("using", rest -> TableParser.source(rest, ExprParser::expression)));
  }

  private static SqlException otherAction(Tokens in, String statement) {
    String words = (in.peek().key() + " " + (in.peek(1).isLabel() ? in.peek(1).key() : "")).strip();
    return ACTIONS.contains(in.peek().key())
        ? in.notSupported(statement + " ... " + Ascii.toUpperCase(words))
        : in.unexpected();
  }
}
