/** Names, saves, verifies, lists, prunes and looks up the snapshots of a server. */
@NullMarked
package io.kvorum.snapshot.catalogue;

import org.jspecify.annotations.NullMarked;
