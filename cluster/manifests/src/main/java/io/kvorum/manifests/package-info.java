/** Applies the files in {@code server/manifests}. */
@NullMarked
package io.kvorum.manifests;

import org.jspecify.annotations.NullMarked;
