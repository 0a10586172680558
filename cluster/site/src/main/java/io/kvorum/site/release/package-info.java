/** Finds, verifies and downloads releases. */
@NullMarked
package io.kvorum.site.release;

import org.jspecify.annotations.NullMarked;
