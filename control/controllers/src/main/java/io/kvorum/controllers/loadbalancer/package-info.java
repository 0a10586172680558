/** Cleans up Services that another load balancer controller managed. */
@NullMarked
package io.kvorum.controllers.loadbalancer;

import org.jspecify.annotations.NullMarked;
