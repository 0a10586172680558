/** The Kubernetes API server, with one package per request stage. */
@NullMarked
package io.kvorum.apiserver;

import org.jspecify.annotations.NullMarked;
