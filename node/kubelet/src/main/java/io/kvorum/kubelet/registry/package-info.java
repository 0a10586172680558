/** Private registry configuration: mirrors, credentials and CAs. */
@NullMarked
package io.kvorum.kubelet.registry;

import org.jspecify.annotations.NullMarked;
