/** Internal: the child process that runs the clusters, and its cache. */
@NullMarked
package io.kvorum.testkit.process;

import org.jspecify.annotations.NullMarked;
