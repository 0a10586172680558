/** Stores Kubernetes objects: names, UIDs, generations, finalizers and the watch cache. */
@NullMarked
package io.kvorum.registry;

import org.jspecify.annotations.NullMarked;
