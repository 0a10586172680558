/** The embedded datastore: proposes, commits and applies requests through Raft. */
@NullMarked
package io.kvorum.engine;

import org.jspecify.annotations.NullMarked;
