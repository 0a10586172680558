/** One node's part of a rollout, and its own rollback. */
@NullMarked
package io.kvorum.site.node;

import org.jspecify.annotations.NullMarked;
