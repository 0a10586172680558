/** The pod network, service proxy, network policies, cluster DNS and virtual IP addresses. */
@NullMarked
package io.kvorum.network;

import org.jspecify.annotations.NullMarked;
