/** Serves the status page and its data to browsers. */
@NullMarked
package io.kvorum.status.web;

import org.jspecify.annotations.NullMarked;
