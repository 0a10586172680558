/** The datastore interface, independent of the storage backend. */
@NullMarked
package io.kvorum.store;

import org.jspecify.annotations.NullMarked;
