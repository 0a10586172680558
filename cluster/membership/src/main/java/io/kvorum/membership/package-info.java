/** Cluster membership: joining and removing servers and agents. */
@NullMarked
package io.kvorum.membership;

import org.jspecify.annotations.NullMarked;
