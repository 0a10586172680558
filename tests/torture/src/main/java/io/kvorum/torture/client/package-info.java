/** Clients that load the cluster and record its responses. */
@NullMarked
package io.kvorum.torture.client;

import org.jspecify.annotations.NullMarked;
