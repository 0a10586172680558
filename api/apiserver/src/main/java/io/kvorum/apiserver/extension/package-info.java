/** CustomResourceDefinitions and conversion webhooks. */
@NullMarked
package io.kvorum.apiserver.extension;

import org.jspecify.annotations.NullMarked;
