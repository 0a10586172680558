/** Kinds of the core group. */
@NullMarked
package io.kvorum.kinds.core;

import org.jspecify.annotations.NullMarked;
