/** The DaemonSet controller. */
@NullMarked
package io.kvorum.controllers.daemonset;

import org.jspecify.annotations.NullMarked;
