/** Where the files of a backup are kept: a directory, or a bucket of S3. */
@NullMarked
package dev.isochrone.backup.store;

import org.jspecify.annotations.NullMarked;
