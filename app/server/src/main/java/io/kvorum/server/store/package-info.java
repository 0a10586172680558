/** Connects the selected datastore to a server's configuration and control plane. */
@NullMarked
package io.kvorum.server.store;

import org.jspecify.annotations.NullMarked;
