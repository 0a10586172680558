/** Internal: the clusters of a test run, and the isolation of its clients from all other clusters. */
@NullMarked
package io.kvorum.testkit.run;

import org.jspecify.annotations.NullMarked;
