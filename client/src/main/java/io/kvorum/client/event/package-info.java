/** Records Events, with aggregation and rate limiting. */
@NullMarked
package io.kvorum.client.event;

import org.jspecify.annotations.NullMarked;
