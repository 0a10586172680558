/** What extends the API: admission, custom resources, aggregation. */
@NullMarked
package io.kvorum.kinds.extension;

import org.jspecify.annotations.NullMarked;
