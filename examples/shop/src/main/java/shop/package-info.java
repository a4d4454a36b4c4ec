/** An example application: a shop in two jurisdictions. */
@NullMarked
package shop;

import org.jspecify.annotations.NullMarked;
