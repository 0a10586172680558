/** Attaches CSI volumes to nodes and detaches them. */
@NullMarked
package io.kvorum.controllers.attach;

import org.jspecify.annotations.NullMarked;
