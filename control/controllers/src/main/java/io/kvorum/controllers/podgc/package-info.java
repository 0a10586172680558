/** The pod garbage collector. */
@NullMarked
package io.kvorum.controllers.podgc;

import org.jspecify.annotations.NullMarked;
