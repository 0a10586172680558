/** The HorizontalPodAutoscaler controller. */
@NullMarked
package io.kvorum.controllers.autoscaler;

import org.jspecify.annotations.NullMarked;
