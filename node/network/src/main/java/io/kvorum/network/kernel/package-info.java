/** Reads the kernel's network state without starting a process. */
@NullMarked
package io.kvorum.network.kernel;

import org.jspecify.annotations.NullMarked;
