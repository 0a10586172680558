/** Computes the ResourceQuota usage of objects. Pure functions. */
@NullMarked
package io.kvorum.kinds.quota;

import org.jspecify.annotations.NullMarked;
