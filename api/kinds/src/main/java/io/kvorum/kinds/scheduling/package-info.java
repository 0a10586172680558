/** Priorities. */
@NullMarked
package io.kvorum.kinds.scheduling;

import org.jspecify.annotations.NullMarked;
