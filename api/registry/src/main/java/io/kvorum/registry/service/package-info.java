/** Allocation of cluster IPs and node ports. */
@NullMarked
package io.kvorum.registry.service;

import org.jspecify.annotations.NullMarked;
