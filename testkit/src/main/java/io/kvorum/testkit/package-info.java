/** The control plane as a library for tests. */
@NullMarked
package io.kvorum.testkit;

import org.jspecify.annotations.NullMarked;
