/** The Kubernetes Status, which reports failures to clients. */
@NullMarked
package io.kvorum.apimachinery.status;

import org.jspecify.annotations.NullMarked;
