package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A statement that changes the schema. */
public sealed interface Definition extends Statement {
  /** An expression with its text as it was written. */
  record Source(Expr expr, String text) {}

  enum Kind {
    COLLATION,
    EXTENSION,
    TABLE,
    INDEX,
    VIEW,
    SEQUENCE,
    TYPE,
    DOMAIN,
    SCHEMA,
    MATERIALIZED_VIEW;

    public boolean isType() {
      return this == TYPE || this == DOMAIN;
    }

    @Override
    public String toString() {
      return name().replace('_', ' ');
    }
  }

  /**
   * A new column. Its keys, checks and references are listed as constraints of the table.
   *
   * @param type for {@code serial} and its like, the integer type
   * @param isNotNull also true for serial and identity columns
   * @param sequence the options of an identity column
   */
  record Column(
      int at,
      String name,
      TypeName type,
      boolean isNotNull,
      Optional<Source> defaultValue,
      Generation generation,
      SequenceOptions sequence) {}

  /**
   * What fills a column. {@code SERIAL} is the sequence of a {@code serial} type. {@code
   * BY_DEFAULT} and {@code ALWAYS} are the sequence of {@code GENERATED ... AS IDENTITY}. {@code
   * STORED} is the expression of a generated column.
   */
  enum Generation {
    NONE,
    SERIAL,
    BY_DEFAULT,
    ALWAYS,
    STORED
  }

  /**
   * The options of a sequence; those that the statement omits are empty.
   *
   * @param min holds an empty value for {@code NO MINVALUE}
   * @param max holds an empty value for {@code NO MAXVALUE}
   * @param restart holds an empty value for {@code RESTART} without a number
   * @param ownedBy a column with its qualifiers, or an empty list for {@code NONE}
   */
  record SequenceOptions(
      Optional<TypeName> type,
      Optional<Long> increment,
      Optional<OptionalLong> min,
      Optional<OptionalLong> max,
      Optional<Long> start,
      Optional<OptionalLong> restart,
      Optional<Boolean> isCycle,
      Optional<Long> cache,
      Optional<List<String>> ownedBy,
      Optional<QualifiedName> name) {
    public static final SequenceOptions NONE = ofType(Optional.empty());

    public static SequenceOptions ofType(Optional<TypeName> type) {
      return new SequenceOptions(
          type,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }
  }

  /**
   * {@code LIKE} among the columns of a new table.
   *
   * @param position how many columns are written before it
   */
  record Like(int position, QualifiedName source, Set<Like.Aspect> aspects) {
    /** What {@code INCLUDING} can name. */
    public enum Aspect {
      COMMENTS,
      COMPRESSION,
      CONSTRAINTS,
      DEFAULTS,
      GENERATED,
      IDENTITY,
      INDEXES,
      STATISTICS,
      STORAGE
    }
  }

  record CreateTable(
      QualifiedName name,
      boolean ifNotExists,
      List<Column> columns,
      List<Like> likes,
      List<Constraint> constraints,
      List<Option> options,
      OnCommit onCommit,
      Optional<PartitionClause> partitioning)
      implements Definition {}

  /** {@code hasData} is false for {@code WITH NO DATA}. */
  record CreateTableAs(
      QualifiedName name,
      boolean ifNotExists,
      List<String> columns,
      List<Option> options,
      OnCommit onCommit,
      Query query,
      boolean hasData)
      implements Definition {}

  /** {@code ALTER TABLE}. For the other kinds, an action only renames or changes the owner. */
  record Alter(Kind kind, QualifiedName name, boolean ifExists, List<Alteration> actions)
      implements Definition {}

  /** A column or expression of an index. */
  record IndexKey(
      Expr expr, Optional<String> operatorClass, boolean isDescending, boolean areNullsFirst) {}

  /** {@code CREATE INDEX}. The {@code method} is the word after {@code USING}, or {@code btree}. */
  record CreateIndex(
      Optional<String> name,
      boolean ifNotExists,
      boolean isUnique,
      boolean isConcurrent,
      QualifiedName table,
      String method,
      List<IndexKey> keys,
      List<String> included,
      boolean areNullsEqual,
      List<Option> options,
      Optional<Expr> predicate)
      implements Definition {}

  /** {@code REINDEX} of an index, a table or a schema. */
  record Reindex(Kind kind, boolean isConcurrent, QualifiedName name) implements Definition {}

  /** {@code text} is the query as it was written. */
  record CreateView(
      QualifiedName name,
      boolean orReplace,
      List<String> columns,
      List<Option> options,
      Query query,
      String text)
      implements Definition {}

  /** {@code text} is the query as it was written. */
  record CreateMaterializedView(CreateTableAs table, String text) implements Definition {}

  /** {@code REFRESH MATERIALIZED VIEW}. */
  record Refresh(QualifiedName name) implements Definition {}

  record CreateSequence(QualifiedName name, boolean ifNotExists, SequenceOptions options)
      implements Definition {}

  record AlterSequence(QualifiedName name, boolean ifExists, SequenceOptions options)
      implements Definition {}

  /** A statement that only types have. */
  sealed interface OfType extends Definition {}

  record CreateEnum(QualifiedName name, List<String> labels) implements OfType {}

  /** A field of a composite type, or of a column definition list. */
  record Attribute(String name, TypeName type) {}

  record CreateComposite(QualifiedName name, List<Attribute> attributes) implements OfType {}

  /** A domain is written like a column, and {@code ALTER DOMAIN} like a change of that column. */
  record CreateDomain(QualifiedName name, Column value, List<Constraint.Check> checks)
      implements OfType {}

  record AlterDomain(QualifiedName name, Alteration action) implements OfType {}

  record SetAttributeTypes(QualifiedName name, List<Attribute> attributes) implements OfType {}

  /** {@code ALTER TYPE ... ADD VALUE}. Without a neighbor, the label comes last. */
  record AddLabel(
      QualifiedName type,
      boolean ifNotExists,
      String label,
      Optional<String> neighbor,
      boolean isBefore)
      implements OfType {}

  /** A statement about functions or procedures. */
  sealed interface OfFunction extends Definition {}

  /**
   * The clauses that {@code CREATE} and {@code ALTER FUNCTION} share.
   *
   * @param settings each is a SET or RESET, or a SHOW for {@code SET name FROM CURRENT}
   */
  record FunctionOptions(Map<FunctionTrait, String> traits, List<Control> settings) {}

  /** The columns of {@code RETURNS TABLE} are the last parameters. */
  record CreateFunction(
      FunctionSignature function,
      boolean orReplace,
      Optional<DeclaredType> result,
      boolean returnsSet,
      boolean isSql,
      String source,
      FunctionOptions options)
      implements OfFunction {}

  record AlterFunction(FunctionSignature function, FunctionOptions options) implements OfFunction {}

  record RenameFunction(FunctionSignature function, String newName) implements OfFunction {}

  record DropFunctions(List<FunctionSignature> functions, boolean ifExists, boolean isCascade)
      implements OfFunction {}

  record CommentOnFunction(FunctionSignature function, Optional<String> text)
      implements OfFunction {}

  /** A statement about a database. */
  sealed interface OfDatabase extends Definition {
    String name();
  }

  record CreateDatabase(String name, List<Option> options) implements OfDatabase {}

  record AlterDatabase(String name, List<Option> options) implements OfDatabase {}

  /** {@code ALTER DATABASE} with a {@code SET} or {@code RESET}. */
  record SetInDatabase(String name, Control change) implements OfDatabase {}

  record DropDatabase(String name, boolean ifExists, boolean isForced) implements OfDatabase {}

  /** What each commit does to a temporary table. */
  enum OnCommit {
    PRESERVE_ROWS,
    DELETE_ROWS,
    DROP
  }

  /** {@code CREATE COLLATION}, which either copies the collation {@code from} or has options. */
  record CreateCollation(
      QualifiedName name, boolean ifNotExists, Optional<QualifiedName> from, List<Option> options)
      implements Definition {}

  record CreateExtension(QualifiedName name, boolean ifNotExists, Optional<String> version)
      implements Definition {}

  sealed interface OfAccess extends Definition permits AccessStatement {}

  /** Without a name, the schema gets that of its owner. */
  record CreateSchema(Optional<String> name, boolean ifNotExists, Optional<RoleSpec> owner)
      implements Definition {}

  record Drop(
      Kind kind,
      List<QualifiedName> names,
      boolean ifExists,
      boolean isCascade,
      boolean isConcurrent)
      implements Definition {}

  record Truncate(List<QualifiedName> tables, boolean restartsIdentity, boolean isCascade)
      implements Definition {}

  /**
   * {@code COMMENT ON} an object, or on a column or constraint of a table or view.
   *
   * @param text empty for {@code NULL} and for the empty string
   */
  record Comment(
      Kind kind,
      QualifiedName name,
      Optional<String> column,
      Optional<String> constraint,
      Optional<String> text)
      implements Definition {}

  /** A statement about one trigger. */
  sealed interface OfTrigger extends Definition {
    String name();

    QualifiedName table();
  }

  /** The columns are those of {@code UPDATE OF}. */
  record CreateTrigger(
      String name,
      QualifiedName table,
      boolean orReplace,
      TriggerShape shape,
      List<String> columns,
      Optional<Expr> condition,
      QualifiedName function)
      implements OfTrigger {}

  record DropTrigger(String name, QualifiedName table, boolean ifExists) implements OfTrigger {}

  record RenameTrigger(String name, QualifiedName table, String newName) implements OfTrigger {}

  record CommentOnTrigger(String name, QualifiedName table, Optional<String> text)
      implements OfTrigger {}
}
