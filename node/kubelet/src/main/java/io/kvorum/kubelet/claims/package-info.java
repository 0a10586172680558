/** The devices that pods' resource claims have on this node, prepared by their drivers (dynamic resource allocation). */
@NullMarked
package io.kvorum.kubelet.claims;

import org.jspecify.annotations.NullMarked;
