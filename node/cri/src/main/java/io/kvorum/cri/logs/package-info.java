/** Parses, tails and follows container logs in the CRI format, across rotations. */
@NullMarked
package io.kvorum.cri.logs;

import org.jspecify.annotations.NullMarked;
