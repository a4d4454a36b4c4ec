/**
 * Statements that change the schema. Read {@code Definitions}, which dispatches them, and then
 * {@code Editor} and {@code Edit}.
 *
 * <p>A statement consists of <b>steps</b>. The {@code Editor} runs each step on an {@code Edit},
 * which wraps a draft of all definitions, and then stores the draft as one change. Some steps also
 * ask for work on the existing rows: a {@code Validation} checks or indexes them, and a {@code
 * Rewrite} copies them into a new table.
 *
 * <p>These words recur:
 *
 * <ul>
 *   <li>A <b>view</b>, as a variable of the type {@code Edit}, is an edit that is only read and
 *       never stored.
 *   <li>A <b>part</b> is an index, constraint, trigger or policy within a table's definition.
 *   <li>A <b>field</b> is the name under which rows store a column. It stays when the column is
 *       renamed.
 *   <li>To <b>revise</b> a table is to raise the revision in its definition, so that transactions
 *       that have written it under the older definition can't commit.
 *   <li>Comments and hints are stored by <b>subject</b>: 0 for the object, a column's number, or
 *       the negated number of a part.
 * </ul>
 */
@NullMarked
package dev.isochrone.sql.ddl;

import org.jspecify.annotations.NullMarked;
