/** Tests of the kubelet on a lab host. */
@NullMarked
package io.kvorum.kubelet.lab;

import org.jspecify.annotations.NullMarked;
