/** APIs that other servers serve: whoever asks this server for them is passed on, and finds them in its discovery. */
@NullMarked
package io.kvorum.apiserver.aggregation;

import org.jspecify.annotations.NullMarked;
