/** The Kubernetes API client of Kvorum's components. */
@NullMarked
package io.kvorum.client;

import org.jspecify.annotations.NullMarked;
