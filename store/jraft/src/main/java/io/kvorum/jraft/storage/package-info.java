/** JRaft's storage interfaces for the log, the snapshots and the vote. */
@NullMarked
package io.kvorum.jraft.storage;

import org.jspecify.annotations.NullMarked;
