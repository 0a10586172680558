/** Informers: indexed, shared caches of API objects. */
@NullMarked
package io.kvorum.client.informer;

import org.jspecify.annotations.NullMarked;
