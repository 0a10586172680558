/** Virtual IP addresses that move between nodes: assigns them to the interface and announces them to the neighbours. */
@NullMarked
package io.kvorum.network.virtualip;

import org.jspecify.annotations.NullMarked;
