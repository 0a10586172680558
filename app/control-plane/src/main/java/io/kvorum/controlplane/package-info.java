/** Runs the datastore, API server, controllers and scheduler in this process. */
@NullMarked
package io.kvorum.controlplane;

import org.jspecify.annotations.NullMarked;
