/** Detects failed hosts for fast failover. */
@NullMarked
package io.kvorum.server.failover;

import org.jspecify.annotations.NullMarked;
