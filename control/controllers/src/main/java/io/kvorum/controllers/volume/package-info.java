/** Binds, provisions and releases PersistentVolumes. */
@NullMarked
package io.kvorum.controllers.volume;

import org.jspecify.annotations.NullMarked;
