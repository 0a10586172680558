/** Parses the {@code --datastore-*} flags. */
@NullMarked
package io.kvorum.sql.endpoint;

import org.jspecify.annotations.NullMarked;
