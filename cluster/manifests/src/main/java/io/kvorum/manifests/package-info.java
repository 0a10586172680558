/** Applies the files of server/manifests. */
@NullMarked
package io.kvorum.manifests;

import org.jspecify.annotations.NullMarked;
