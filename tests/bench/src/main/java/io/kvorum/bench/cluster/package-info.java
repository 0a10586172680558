/** Starts and connects to the three-member clusters under test. */
@NullMarked
package io.kvorum.bench.cluster;

import org.jspecify.annotations.NullMarked;
