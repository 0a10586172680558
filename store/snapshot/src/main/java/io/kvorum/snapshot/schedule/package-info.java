/** Scheduled snapshots. */
@NullMarked
package io.kvorum.snapshot.schedule;

import org.jspecify.annotations.NullMarked;
