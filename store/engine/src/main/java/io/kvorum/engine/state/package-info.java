/** The state of one member: the database file and the changes that are not yet flushed to it. */
@NullMarked
package io.kvorum.engine.state;

import org.jspecify.annotations.NullMarked;
