/** The rules for reads from a server that may have missed changes. */
@NullMarked
package io.kvorum.apiserver.stale;

import org.jspecify.annotations.NullMarked;
