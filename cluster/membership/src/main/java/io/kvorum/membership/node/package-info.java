/** How a machine without a control plane becomes a node of a cluster. */
@NullMarked
package io.kvorum.membership.node;

import org.jspecify.annotations.NullMarked;
