/** Generated messages of containerd's image, content and snapshot services. */
@NullMarked
package io.kvorum.cri.containerd;

import org.jspecify.annotations.NullMarked;
