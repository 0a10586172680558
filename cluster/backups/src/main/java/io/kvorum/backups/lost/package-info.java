/** Finds the backups that an earlier cluster of the same site has left. */
@NullMarked
package io.kvorum.backups.lost;

import org.jspecify.annotations.NullMarked;
