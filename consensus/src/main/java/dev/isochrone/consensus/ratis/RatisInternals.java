package dev.isochrone.consensus.ratis;

import java.lang.reflect.Method;

/** Finds methods of Ratis' server that are not public. */
final class RatisInternals {
  private RatisInternals() {}

  static Method method(String type, String name, Class<?>... parameters) {
    try {
      Method method =
          Class.forName("org.apache.ratis.server.impl." + type).getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis has no " + type + "." + name, e);
    }
  }
}
