/** The kubelet's options, configuration and paths. */
@NullMarked
package io.kvorum.kubelet.config;

import org.jspecify.annotations.NullMarked;
