/** Eviction under memory, disk or PID pressure, and for exceeded ephemeral storage limits. */
@NullMarked
package io.kvorum.kubelet.eviction;

import org.jspecify.annotations.NullMarked;
