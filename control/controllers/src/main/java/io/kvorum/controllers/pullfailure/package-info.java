/** Moves pods that cannot pull an image to a node that has it. */
@NullMarked
package io.kvorum.controllers.pullfailure;

import org.jspecify.annotations.NullMarked;
