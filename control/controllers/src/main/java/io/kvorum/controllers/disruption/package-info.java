/** The PodDisruptionBudget controller. */
@NullMarked
package io.kvorum.controllers.disruption;

import org.jspecify.annotations.NullMarked;
