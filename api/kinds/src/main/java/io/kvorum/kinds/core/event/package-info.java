/** Events of the core group. */
@NullMarked
package io.kvorum.kinds.core.event;

import org.jspecify.annotations.NullMarked;
