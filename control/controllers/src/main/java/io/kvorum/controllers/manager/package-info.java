/** The controller manager, which starts all controllers on the leader. */
@NullMarked
package io.kvorum.controllers.manager;

import org.jspecify.annotations.NullMarked;
