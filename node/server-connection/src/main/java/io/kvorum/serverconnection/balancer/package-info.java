/** The agent's client-side load balancer over the cluster's servers. */
@NullMarked
package io.kvorum.serverconnection.balancer;

import org.jspecify.annotations.NullMarked;
