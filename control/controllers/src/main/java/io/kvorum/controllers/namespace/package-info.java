/** Deletes the content of terminating namespaces. */
@NullMarked
package io.kvorum.controllers.namespace;

import org.jspecify.annotations.NullMarked;
