/** The behaviour of each API kind, and the set of currently served kinds. */
@NullMarked
package io.kvorum.kinds;

import org.jspecify.annotations.NullMarked;
