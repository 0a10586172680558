/** The regular collection of the status, for its metric and its history. */
@NullMarked
package io.kvorum.status.monitor;

import org.jspecify.annotations.NullMarked;
