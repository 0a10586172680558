/** The Raft log files: crash-safe segments of checksummed records, with corruption detection. */
@NullMarked
package io.kvorum.jraft.log;

import org.jspecify.annotations.NullMarked;
