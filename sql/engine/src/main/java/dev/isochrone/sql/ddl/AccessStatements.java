package dev.isochrone.sql.ddl;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.AccessStatement;
import dev.isochrone.sql.syntax.AccessStatement.ChangeAcls;
import dev.isochrone.sql.syntax.AccessStatement.ChangeDefaults;
import dev.isochrone.sql.syntax.AccessStatement.Disown;
import dev.isochrone.sql.syntax.AccessStatement.OfPolicy;
import dev.isochrone.sql.syntax.AccessStatement.OfRoles;
import dev.isochrone.sql.syntax.AccessStatement.SetDatabaseOwner;
import dev.isochrone.sql.syntax.Control;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Runs the statements about roles, privileges and policies, in the session's transaction. */
public final class AccessStatements {
  private AccessStatements() {}

  /**
   * Returns the command tag.
   *
   * @param checkAlone refuses the statement with this description in a transaction block
   * @param configure applies a {@code SET} or {@code RESET} to stored settings
   */
  public static String run(
      Library library,
      Context context,
      AccessStatement statement,
      Consumer<String> checkAlone,
      BiFunction<Map<String, String>, Control, Map<String, String>> configure) {
    requireLevel(context.store());
    AccessStatement.Body body = statement.body();
    new Editor(library, context, modeOf(body, context))
        .run(edit -> {
          switch (body) {
            case OfRoles ofRoles -> new RoleChanges(edit, checkAlone, configure).run(ofRoles);
            case ChangeAcls grant -> new Grants(edit, grant.change()).run(grant);
            case ChangeDefaults defaults -> new Grants(edit, defaults.change()).run(defaults);
            case SetDatabaseOwner set ->
                Owners.set(edit, Guarded.ofDatabase(edit.schema(), set.database()), set.owner());
            case AccessStatement.SetFunctionOwner set ->
                Owners.set(
                    edit,
                    Guarded.of(UserFunctions.get(edit, set.function()).object()),
                    set.owner());
            case Disown disown -> Owners.disown(edit, disown);
            default -> Policies.run(edit, (OfPolicy) body);
          }
        });
    return statement.tag();
  }

  static void requireLevel(Store store) {
    FormatChecks.require(
        store, FormatFeature.SQL_OBJECTS, "a change of roles, privileges or policies");
  }

  /**
   * Chooses how the statement locks tables:
   *
   * <ul>
   *   <li>{@code BESIDE_WRITERS} lets writers go on. It serves for grants, and for comments on
   *       policies.
   *   <li>{@code PAST_LOCKS} is the same, but waits for no lock. It serves for a {@code REVOKE}
   *       that is its own transaction, because the role that loses its rights could hold a lock.
   *   <li>{@code WITHOUT_READERS} locks out writers and readers.
   *   <li>{@code GENTLY} locks out writers, but lets new ones pass while it waits for earlier ones.
   *       It also serves for grants below the format level of {@code WIDER_RIGHTS}.
   * </ul>
   */
  private static Editor.Mode modeOf(AccessStatement.Body body, Context context) {
    if (body instanceof ChangeAcls grant && context.store().isOn(FormatFeature.WIDER_RIGHTS)) {
      boolean isAlone = context.transaction().stored().options().isSingleStatement();
      return !grant.change().isGrant() && isAlone
          ? Editor.Mode.PAST_LOCKS
          : Editor.Mode.BESIDE_WRITERS;
    } else if (body instanceof OfPolicy policy
        && policy.change() instanceof AccessStatement.CommentOnPolicy) {
      return Editor.Mode.BESIDE_WRITERS;
    }
    return (body instanceof OfPolicy || body instanceof Disown)
        ? Editor.Mode.WITHOUT_READERS
        : Editor.Mode.GENTLY;
  }
}
