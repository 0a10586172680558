/** The storage.k8s.io group. */
@NullMarked
package io.kvorum.kinds.storage;

import org.jspecify.annotations.NullMarked;
