/** The problems that nodes find on themselves, and their way into the cluster's status. */
@NullMarked
package io.kvorum.status.node;

import org.jspecify.annotations.NullMarked;
