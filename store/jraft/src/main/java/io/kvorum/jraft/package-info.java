/** The replicated log on SOFAJRaft. No other module uses that library. */
@NullMarked
package io.kvorum.jraft;

import org.jspecify.annotations.NullMarked;
