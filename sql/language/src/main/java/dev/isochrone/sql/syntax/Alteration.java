package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/** An action of {@code ALTER TABLE}. An action that renames is the only one of its statement. */
public sealed interface Alteration {
  record AddColumn(Definition.Column column, List<Constraint> constraints, boolean ifNotExists)
      implements Alteration {}

  record DropColumn(String column, boolean ifExists, boolean isCascade) implements Alteration {}

  /** Without a value it is {@code DROP DEFAULT}. */
  record SetDefault(String column, Optional<Definition.Source> value) implements Alteration {}

  record AddIdentity(
      String column, Definition.Generation generation, Definition.SequenceOptions options)
      implements Alteration {}

  record SetIdentity(
      String column,
      Optional<Definition.Generation> generation,
      List<Definition.SequenceOptions> options)
      implements Alteration {}

  record DropIdentity(String column, boolean ifExists) implements Alteration {}

  record DropExpression(String column, boolean ifExists) implements Alteration {}

  record SetNotNull(String column, boolean isNotNull) implements Alteration {}

  /** Advice for PostgreSQL's planner or files. It has no effect here. */
  record Tune(Optional<String> column, List<Option> options) implements Alteration {
    /**
     * The name of the option that stands for {@code SET STATISTICS}. The next two constants do the
     * same for their clauses. An empty value resets an option.
     */
    public static final String STATISTICS = "STATISTICS";

    public static final String STORAGE = "STORAGE";
    public static final String COMPRESSION = "COMPRESSION";
  }

  /** {@code CLUSTER ON}, or {@code SET WITHOUT CLUSTER}. It has no effect here. */
  record Cluster(Optional<String> index) implements Alteration {}

  record SetType(String column, TypeName type, Optional<Definition.Source> using)
      implements Alteration {}

  /** With {@code NOT VALID}, the existing rows are not checked. */
  record AddConstraint(Constraint constraint, boolean isValid) implements Alteration {}

  record AlterConstraint(String name, Deferral deferral) implements Alteration {}

  /** {@code ADD UNIQUE} or {@code ADD PRIMARY KEY}, with {@code USING INDEX}. */
  record AdoptIndex(Optional<String> name, String index, boolean isPrimary) implements Alteration {}

  record DropConstraint(String name, boolean ifExists, boolean isCascade) implements Alteration {}

  /** {@code SET (home = 'eu-west')}. */
  record SetOptions(List<Option> options) implements Alteration {}

  record SetOwner(RoleSpec role) implements Alteration {}

  /** Turns row security on or off, or with {@code isForOwner} its {@code FORCE}. */
  record SetRowSecurity(boolean isForOwner, boolean isOn) implements Alteration {}

  record Rename(String newName) implements Alteration {}

  record SetSchema(String schema) implements Alteration {}

  /** {@code ALTER TYPE ... RENAME VALUE} of an enum. */
  record RenameLabel(String label, String newLabel) implements Alteration {}

  record RenameColumn(String column, String newName) implements Alteration {}

  /**
   * {@code ENABLE} or {@code DISABLE TRIGGER}.
   *
   * @param name empty for {@code ALL} and {@code USER}, which mean all triggers
   * @param withForeignKeys true for {@code ALL}, which includes the foreign keys
   */
  record SetTriggers(TriggerMode mode, Optional<String> name, boolean withForeignKeys)
      implements Alteration {}

  record Attach(QualifiedName partition, PartitionClause.Bound bound) implements Alteration {}

  record Detach(QualifiedName partition) implements Alteration {}

  /** {@code ALTER INDEX ... ATTACH PARTITION}. */
  record AttachIndex(QualifiedName index) implements Alteration {}

  record ValidateConstraint(String name) implements Alteration {}

  record RenameConstraint(String name, String newName) implements Alteration {}
}
