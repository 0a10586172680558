/** Sets up and tears down the volumes of pods. */
@NullMarked
package io.kvorum.kubelet.volume;

import org.jspecify.annotations.NullMarked;
