/** The rules that decide which pods leave a failed node. The eviction, the status and the scheduler share them. */
@NullMarked
package io.kvorum.client.failover;

import org.jspecify.annotations.NullMarked;
