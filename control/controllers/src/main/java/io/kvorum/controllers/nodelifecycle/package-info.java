/** Detects unresponsive nodes and evicts their pods. */
@NullMarked
package io.kvorum.controllers.nodelifecycle;

import org.jspecify.annotations.NullMarked;
