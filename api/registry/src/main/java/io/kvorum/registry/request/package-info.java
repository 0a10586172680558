/** Options, results and hooks of registry operations. */
@NullMarked
package io.kvorum.registry.request;

import org.jspecify.annotations.NullMarked;
