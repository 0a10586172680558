/** The flannel-compatible network between the pods of different nodes. */
@NullMarked
package io.kvorum.network.overlay;

import org.jspecify.annotations.NullMarked;
