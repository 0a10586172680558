/** Validation and warnings of volume sources and claim specs. */
@NullMarked
package io.kvorum.kinds.pod.volume;

import org.jspecify.annotations.NullMarked;
