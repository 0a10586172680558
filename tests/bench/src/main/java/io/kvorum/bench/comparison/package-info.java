/** Scenarios and reports of the comparison with etcd. */
@NullMarked
package io.kvorum.bench.comparison;

import org.jspecify.annotations.NullMarked;
