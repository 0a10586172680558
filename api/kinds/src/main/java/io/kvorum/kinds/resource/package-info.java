/** The kinds of dynamic resource allocation (resource.k8s.io). */
@NullMarked
package io.kvorum.kinds.resource;

import org.jspecify.annotations.NullMarked;
