/** Names, annotations and matching rules of volumes that the controllers, the scheduler and the kubelet share. */
@NullMarked
package io.kvorum.client.volume;

import org.jspecify.annotations.NullMarked;
