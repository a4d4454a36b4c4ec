/** A shop in two jurisdictions; README.md is its tutorial. */
@NullMarked
package shop;

import org.jspecify.annotations.NullMarked;
