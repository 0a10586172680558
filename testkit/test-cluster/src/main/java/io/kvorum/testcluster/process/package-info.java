/** The main classes of the processes that kvorum-testkit starts. */
@NullMarked
package io.kvorum.testcluster.process;

import org.jspecify.annotations.NullMarked;
