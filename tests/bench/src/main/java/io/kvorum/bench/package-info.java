/** Benchmark programs, including the comparison of three Kvorum members with three etcd members on the same host. */
@NullMarked
package io.kvorum.bench;

import org.jspecify.annotations.NullMarked;
