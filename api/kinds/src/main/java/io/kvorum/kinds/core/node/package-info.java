/** Nodes. */
@NullMarked
package io.kvorum.kinds.core.node;

import org.jspecify.annotations.NullMarked;
