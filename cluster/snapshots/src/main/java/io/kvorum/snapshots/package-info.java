/** A server's snapshots: saved on demand and by schedule, on its disk and in a bucket. */
@NullMarked
package io.kvorum.snapshots;

import org.jspecify.annotations.NullMarked;
