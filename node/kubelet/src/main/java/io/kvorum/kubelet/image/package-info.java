/** Images: pull policy, pulls with back-off, credentials and garbage collection. */
@NullMarked
package io.kvorum.kubelet.image;

import org.jspecify.annotations.NullMarked;
