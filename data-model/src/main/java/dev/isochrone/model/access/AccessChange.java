package dev.isochrone.model.access;

import java.util.Optional;

/**
 * A change of the {@link AccessPolicy}; {@link PolicyEditor} applies it. The constructors call
 * {@code Principal.local} only to check that a name is valid.
 */
public sealed interface AccessChange {
  /** Refused if the name is taken, unless the change is a repetition. */
  record CreateUser(String name, PasswordKey key) implements AccessChange {
    public CreateUser {
      Principal unused = Principal.local(name);
    }
  }

  /**
   * Replaces a user's password, which ends the user's tokens.
   *
   * @param replaced the key of the old password, if the user has proven it. The change is refused
   *     if the user has another one by now
   */
  record SetPassword(String name, PasswordKey key, Optional<PasswordKey> replaced)
      implements AccessChange {
    public SetPassword {
      Principal unused = Principal.local(name);
    }
  }

  /** Drops a user and the user's grants. */
  record DropUser(String name) implements AccessChange {
    public DropUser {
      Principal unused = Principal.local(name);
    }
  }

  /** Creates a role without grants. Does nothing if it exists. */
  record CreateRole(String name) implements AccessChange {
    public CreateRole {
      Principal unused = Principal.local(name);
    }
  }

  /** Drops a role, with the grants that it holds and those that give it. */
  record DropRole(String name) implements AccessChange {
    public DropRole {
      Principal unused = Principal.local(name);
    }
  }

  /** Adds a grant. Residency domains among its homes and callers are replaced by their regions. */
  record AddGrant(Grant grant) implements AccessChange {}

  /** Removes a grant. Refused if there is none with exactly these conditions. */
  record RemoveGrant(Grant grant) implements AccessChange {}

  /** Turns access control on or off. */
  record SetEnabled(boolean isEnabled) implements AccessChange {}
}
