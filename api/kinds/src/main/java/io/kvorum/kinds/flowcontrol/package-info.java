/** The fair sharing of requests. */
@NullMarked
package io.kvorum.kinds.flowcontrol;

import org.jspecify.annotations.NullMarked;
