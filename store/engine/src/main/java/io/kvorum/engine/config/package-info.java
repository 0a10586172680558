/** The configuration of the embedded datastore. */
@NullMarked
package io.kvorum.engine.config;

import org.jspecify.annotations.NullMarked;
