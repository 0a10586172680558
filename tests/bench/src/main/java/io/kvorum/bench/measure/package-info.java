/** Latency, CPU, memory and environment measurements. */
@NullMarked
package io.kvorum.bench.measure;

import org.jspecify.annotations.NullMarked;
