/** What keeps pods running. */
@NullMarked
package io.kvorum.kinds.apps;

import org.jspecify.annotations.NullMarked;
