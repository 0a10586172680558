/** Applies the files of server/manifests. */
@NullMarked
package io.kvorum.addons;

import org.jspecify.annotations.NullMarked;
