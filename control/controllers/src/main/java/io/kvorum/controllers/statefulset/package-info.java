/** The StatefulSet controller. */
@NullMarked
package io.kvorum.controllers.statefulset;

import org.jspecify.annotations.NullMarked;
