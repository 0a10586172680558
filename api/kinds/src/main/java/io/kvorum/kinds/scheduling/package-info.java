/** The scheduling.k8s.io group: PriorityClasses. */
@NullMarked
package io.kvorum.kinds.scheduling;

import org.jspecify.annotations.NullMarked;
