/** Supervised background tasks, their health, and the only place where a node creates threads. */
@NullMarked
package io.kvorum.model.task;

import org.jspecify.annotations.NullMarked;
