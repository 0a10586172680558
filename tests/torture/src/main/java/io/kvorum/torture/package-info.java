/** Injects faults into clusters of real member processes and checks the clients' histories. */
@NullMarked
package io.kvorum.torture;

import org.jspecify.annotations.NullMarked;
