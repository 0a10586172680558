/** The type catalogue: the kinds and how they are served. */
@NullMarked
package io.kvorum.apimachinery.type;

import org.jspecify.annotations.NullMarked;
