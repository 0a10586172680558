/** Proxying to kubelets, pods and services. */
@NullMarked
package io.kvorum.apiserver.proxy;

import org.jspecify.annotations.NullMarked;
