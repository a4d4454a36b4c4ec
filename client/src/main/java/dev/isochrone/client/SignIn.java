package dev.isochrone.client;

import java.util.function.Supplier;

/** How a client proves who it is, other than by its certificate. */
public sealed interface SignIn {
  /** See {@link ClientConfig#withToken}. */
  record Token(Supplier<String> current) implements SignIn {
    @Override
    public String toString() {
      return "token";
    }
  }

  /** See {@link ClientConfig#withPassword}. */
  record Password(String user, String password) implements SignIn {
    @Override
    public String toString() {
      return "password of " + user;
    }
  }
}
