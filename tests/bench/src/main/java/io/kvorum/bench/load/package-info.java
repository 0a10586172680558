/** Load generators for the etcd API. */
@NullMarked
package io.kvorum.bench.load;

import org.jspecify.annotations.NullMarked;
