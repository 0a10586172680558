/** The request path: proposing writes, linearizable reads, and their limits. */
@NullMarked
package io.kvorum.engine.request;

import org.jspecify.annotations.NullMarked;
