/** Joins an agent to a cluster: node certificates, the node password and the cluster settings. */
@NullMarked
package io.kvorum.membership.node;

import org.jspecify.annotations.NullMarked;
