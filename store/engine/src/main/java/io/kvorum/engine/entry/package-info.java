/** Raft entries, their encoding, and the cluster version that gates new formats. */
@NullMarked
package io.kvorum.engine.entry;

import org.jspecify.annotations.NullMarked;
