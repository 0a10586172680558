/** The interface of the replicated log, independent of the Raft library. */
@NullMarked
package io.kvorum.raft;

import org.jspecify.annotations.NullMarked;
