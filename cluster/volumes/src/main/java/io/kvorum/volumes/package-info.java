/** The arbiter of replicated volumes, their health, and the operations of the volume command. */
@NullMarked
package io.kvorum.volumes;

import org.jspecify.annotations.NullMarked;
