/** Detects failed hosts for {@code --edge-failover}. */
@NullMarked
package io.kvorum.server.failover;

import org.jspecify.annotations.NullMarked;
