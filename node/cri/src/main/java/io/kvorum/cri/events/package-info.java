/** Generated messages of containerd's event service. */
@NullMarked
package io.kvorum.cri.events;

import org.jspecify.annotations.NullMarked;
