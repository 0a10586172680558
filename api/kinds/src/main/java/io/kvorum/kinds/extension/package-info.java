/** The kinds that extend the API: admission webhooks and policies, CustomResourceDefinitions and APIServices. */
@NullMarked
package io.kvorum.kinds.extension;

import org.jspecify.annotations.NullMarked;
