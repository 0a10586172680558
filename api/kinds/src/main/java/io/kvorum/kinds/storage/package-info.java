/** Classes of storage, and CSI drivers. */
@NullMarked
package io.kvorum.kinds.storage;

import org.jspecify.annotations.NullMarked;
