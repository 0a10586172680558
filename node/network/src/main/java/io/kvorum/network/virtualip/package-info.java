/** Addresses of the site's network that move between nodes: on the interface, and announced to the neighbours. */
@NullMarked
package io.kvorum.network.virtualip;

import org.jspecify.annotations.NullMarked;
