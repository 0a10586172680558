/** EndpointSlices. */
@NullMarked
package io.kvorum.kinds.discovery;

import org.jspecify.annotations.NullMarked;
