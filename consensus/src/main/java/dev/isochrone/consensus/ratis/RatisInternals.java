package dev.isochrone.consensus.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;

/** Finds methods and fields of Ratis' server that are not public. */
final class RatisInternals {
  private RatisInternals() {}

  static Method method(String type, String name, Class<?>... parameters) {
    return method(serverClass(type), name, parameters);
  }

  static Method method(Class<?> type, String name, Class<?>... parameters) {
    try {
      Method method = type.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (NoSuchMethodException e) {
      throw missing(type.getSimpleName() + "." + name, e);
    }
  }

  static Field field(String type, String name) {
    return field(serverClass(type), name);
  }

  static Field field(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw missing(type.getSimpleName() + "." + name, e);
    }
  }

  private static Class<?> serverClass(String name) {
    try {
      return Class.forName("org.apache.ratis.server.impl." + name);
    } catch (ClassNotFoundException e) {
      throw missing(name, e);
    }
  }

  private static LinkageError missing(String name, ReflectiveOperationException cause) {
    return new LinkageError("this version of Ratis has no " + name, cause);
  }
}
