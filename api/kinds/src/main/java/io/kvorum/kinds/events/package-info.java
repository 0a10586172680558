/** Events in their newer form. */
@NullMarked
package io.kvorum.kinds.events;

import org.jspecify.annotations.NullMarked;
