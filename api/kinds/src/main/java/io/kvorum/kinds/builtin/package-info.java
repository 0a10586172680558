/** The list of all built-in kinds. */
@NullMarked
package io.kvorum.kinds.builtin;

import org.jspecify.annotations.NullMarked;
