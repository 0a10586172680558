/** Programs used by the snapshot benchmark. */
@NullMarked
package io.kvorum.bench.snapshot;

import org.jspecify.annotations.NullMarked;
