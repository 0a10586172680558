/** The TTL-after-finished controller. */
@NullMarked
package io.kvorum.controllers.ttl;

import org.jspecify.annotations.NullMarked;
