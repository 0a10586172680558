/** Which built-in kinds there are; the only place that knows all of them. */
@NullMarked
package io.kvorum.kinds.builtin;

import org.jspecify.annotations.NullMarked;
