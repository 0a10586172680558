/** Shared store test support: single-member logs, and the conformance suite for every {@code Store}. */
@NullMarked
package io.kvorum.store.testing;

import org.jspecify.annotations.NullMarked;
