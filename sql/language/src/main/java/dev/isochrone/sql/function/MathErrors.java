package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;

/** The errors that several types of numbers share. */
final class MathErrors {
  private MathErrors() {}

  static SqlException divisionByZero() {
    return SqlState.DIVISION_BY_ZERO.error("division by zero");
  }

  static void checkSquareRoot(double sign) {
    if (sign < 0) {
      throw SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION.error(
          "cannot take square root of a negative number");
    }
  }

  static void checkLogarithm(double sign) {
    if (sign <= 0) {
      throw SqlState.INVALID_ARGUMENT_FOR_LOGARITHM.error(
          "cannot take logarithm of %s", sign == 0 ? "zero" : "a negative number");
    }
  }

  static void checkPower(double baseSign, double exponentSign, boolean isExponentWhole) {
    if (baseSign == 0 && exponentSign < 0) {
      throw SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION.error(
          "zero raised to a negative power is undefined");
    } else if (baseSign < 0 && !isExponentWhole) {
      throw SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION.error(
          "a negative number raised to a non-integer power yields a complex result");
    }
  }

  static void checkBuckets(long count, boolean areBoundsValid) {
    if (count <= 0 || !areBoundsValid) {
      throw SqlState.INVALID_ARGUMENT_FOR_WIDTH_BUCKET_FUNCTION.error(
          "width_bucket needs a positive count, and two different finite bounds");
    }
  }
}
