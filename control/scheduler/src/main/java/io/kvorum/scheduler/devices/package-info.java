/** Allocates devices to ResourceClaims (dynamic resource allocation with structured parameters). */
@NullMarked
package io.kvorum.scheduler.devices;

import org.jspecify.annotations.NullMarked;
