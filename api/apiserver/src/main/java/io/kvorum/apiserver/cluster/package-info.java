/** Reads and watches of cluster objects for the request stages. */
@NullMarked
package io.kvorum.apiserver.cluster;

import org.jspecify.annotations.NullMarked;
