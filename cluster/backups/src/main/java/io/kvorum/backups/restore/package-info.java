/** Restores of claims, of a node's volumes and of the whole site. */
@NullMarked
package io.kvorum.backups.restore;

import org.jspecify.annotations.NullMarked;
