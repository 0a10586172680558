/** Keeps requests and stored objects within the heap limit. */
@NullMarked
package io.kvorum.apiserver.memory;

import org.jspecify.annotations.NullMarked;
