/** The recorded operations, watch events, statistics and violations of a run. */
@NullMarked
package io.kvorum.torture.history;

import org.jspecify.annotations.NullMarked;
