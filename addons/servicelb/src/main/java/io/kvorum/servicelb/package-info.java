/** Gives Services of type LoadBalancer the addresses of nodes, whose service proxies then open their ports. */
@NullMarked
package io.kvorum.servicelb;

import org.jspecify.annotations.NullMarked;
