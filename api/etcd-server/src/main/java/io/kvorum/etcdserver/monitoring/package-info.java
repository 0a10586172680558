/** The health, version and metrics endpoints. */
@NullMarked
package io.kvorum.etcdserver.monitoring;

import org.jspecify.annotations.NullMarked;
