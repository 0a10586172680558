/** Maps each URL to the one handler that may serve it. */
@NullMarked
package io.kvorum.apiserver.routing;

import org.jspecify.annotations.NullMarked;
