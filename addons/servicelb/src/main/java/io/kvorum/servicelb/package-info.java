/** ServiceLB: assigns node addresses to LoadBalancer Services. The service proxy on each node then opens their ports. */
@NullMarked
package io.kvorum.servicelb;

import org.jspecify.annotations.NullMarked;
