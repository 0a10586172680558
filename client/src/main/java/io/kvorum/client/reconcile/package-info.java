/** Work queues and the loop that passes their keys to a reconciler. */
@NullMarked
package io.kvorum.client.reconcile;

import org.jspecify.annotations.NullMarked;
