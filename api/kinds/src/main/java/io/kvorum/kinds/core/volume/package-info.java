/** PersistentVolumes and PersistentVolumeClaims. */
@NullMarked
package io.kvorum.kinds.core.volume;

import org.jspecify.annotations.NullMarked;
