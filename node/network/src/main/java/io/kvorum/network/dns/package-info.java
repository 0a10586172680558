/** Cluster DNS, which every node serves to its own pods. */
@NullMarked
package io.kvorum.network.dns;

import org.jspecify.annotations.NullMarked;
