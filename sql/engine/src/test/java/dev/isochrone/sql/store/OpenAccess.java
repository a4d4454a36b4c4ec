package dev.isochrone.sql.store;

import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoreAccess.Coverage;
import java.util.Optional;

/** The access to a store that has no access control. */
final class OpenAccess implements StoreAccess {
  @Override
  public Optional<Identity> caller() {
    return Optional.empty();
  }

  @Override
  public AccessPolicy policy() {
    return AccessPolicy.NONE;
  }

  @Override
  public Coverage coverage(Rights rights, Action action, TableSpec table) {
    return Coverage.ALL;
  }

  @Override
  public void vouchFor(TableSpec table) {}

  @Override
  public boolean isVouchedFor(TableSpec table) {
    return false;
  }

  @Override
  public void recordRefusal(String role, Action action, TableName table) {}

  @Override
  public void explainRefusal(Action action, TableSpec table) {}

  @Override
  public Runnable preparePassword(String user, String password) {
    return () -> {};
  }

  @Override
  public Runnable prepareDrop(String name) {
    return () -> {};
  }

  @Override
  public boolean permits(Action action) {
    return true;
  }

  @Override
  public void recordRefusedLogin(String cause) {}

  @Override
  public void recordCommand(String detail, CommandState state) {}
}
