/** The connections from an agent to its servers: a load balancer and reverse tunnels. */
@NullMarked
package io.kvorum.serverconnection;

import org.jspecify.annotations.NullMarked;
