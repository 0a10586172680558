/** Container runtimes. */
@NullMarked
package io.kvorum.kinds.node;

import org.jspecify.annotations.NullMarked;
