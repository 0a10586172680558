/** K3s's packaged component {@code local-storage}: the default StorageClass {@code local-path} and its provisioner. */
@NullMarked
package io.kvorum.localpath;

import org.jspecify.annotations.NullMarked;
