/** Autoscalers. */
@NullMarked
package io.kvorum.kinds.autoscaling;

import org.jspecify.annotations.NullMarked;
