/** The events.k8s.io group. */
@NullMarked
package io.kvorum.kinds.events;

import org.jspecify.annotations.NullMarked;
