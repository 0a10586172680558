/** The Endpoints and EndpointSlice controllers. */
@NullMarked
package io.kvorum.controllers.endpoints;

import org.jspecify.annotations.NullMarked;
