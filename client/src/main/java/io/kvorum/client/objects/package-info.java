/** Rules for reading pods, nodes and selectors that the controllers, the scheduler and the kubelet share. */
@NullMarked
package io.kvorum.client.objects;

import org.jspecify.annotations.NullMarked;
