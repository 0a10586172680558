/** API Priority and Fairness: dispatches, queues and rejects requests. */
@NullMarked
package io.kvorum.apiserver.fairness;

import org.jspecify.annotations.NullMarked;
