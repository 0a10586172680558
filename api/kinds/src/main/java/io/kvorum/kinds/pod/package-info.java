/** Pods' specs and templates: what everything that makes pods has in common. */
@NullMarked
package io.kvorum.kinds.pod;

import org.jspecify.annotations.NullMarked;
